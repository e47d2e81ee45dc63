package contract

import "regexp"

// Limits of MailService.
const (
	MailChunkBytesMax  = 512 << 10
	MailObjectBytesMax = 512 << 20 // a message or book object, whatever the node's quotas
	MailNoteBytesMax   = 512       // a certificate or receipt
	MailIDBytes        = 16        // a message id, computer id or audience
	MailPageMax        = 1000
)

var bookObjectName = regexp.MustCompile(`^[a-zA-Z0-9._/-]{1,128}$`)

// IsBookObjectName reports whether a node accepts name for a book object.
func IsBookObjectName(name string) bool { return bookObjectName.MatchString(name) }
