package contract

import "strings"

// Limits of MailService.
const (
	MailChunkBytesMax  = 512 << 10
	MailObjectBytesMax = 512 << 20 // a message or book object, whatever the node's quotas
	MailNoteBytesMax   = 512       // a certificate or receipt
	MailIDBytes        = 16        // a message id, computer id or audience
	MailPageMax        = 1000
)

const bookObjectBytes = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._/-"

// IsBookObjectName reports whether a node accepts name for a book object.
func IsBookObjectName(name string) bool {
	return name != "" && len(name) <= 128 && strings.Trim(name, bookObjectBytes) == ""
}
