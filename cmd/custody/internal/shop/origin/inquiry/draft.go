package inquiry

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// WorkbookType is the media type of an .xlsx file.
const WorkbookType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

const (
	nameRunesMax    = 40
	base64LineBytes = 76 // RFC 2045
)

// FileName returns a name for the files of a request or reply, without an extension. It is safe on every system.
func (r Request) FileName() string {
	if r.IsReply {
		return ReplyPrefix + cmp.Or(SafeName(r.Shop), "customer")
	}
	return "origin-request-" + cmp.Or(SafeName(r.Supplier), "supplier")
}

// ReplyPrefix begins the names of a reply's files.
const ReplyPrefix = "origin-reply-"

// The files in the archive of a reply, beside a folder for each declaration. Only a reply has the note.
const (
	ReplyNote     = "reply.txt"
	ReplyWorkbook = "reply.xlsx"
)

// SafeName returns the start of a text as a part of a file's name; "" if it has no letter or digit.
func SafeName(text string) string {
	name := []rune(strings.Join(parse.Words(text), "-"))
	return string(name[:min(len(name), nameRunesMax)])
}

// Letter returns the text of the e-mail.
func (r Request) Letter() string {
	if r.IsReply {
		warning := map[bool]string{true: "Some of these goods have a stop or a warning. Please read their declaration before you sell them.\n\n"}[r.Warns]
		return fmt.Sprintf(replyLetter, words.OneLine(r.Shop), warning, words.OneLine(r.Supplier))
	}
	return fmt.Sprintf(letter, words.OneLine(r.Supplier), words.OneLine(r.Shop))
}

// Draft returns an e-mail that mail programs open as unsent, with the workbook and a reply's archive attached.
// to and either file may be nil.
func (r Request) Draft(to *mail.Address, workbook, archive []byte) []byte {
	var message bytes.Buffer // writing to it cannot fail
	parts := multipart.NewWriter(&message)
	fmt.Fprint(&message, "X-Unsent: 1\r\n", "X-Uniform-Type-Identifier: com.apple.mail-draft\r\n")
	if to != nil {
		fmt.Fprintf(&message, "To: %s\r\n", to)
	}
	subject := fmt.Sprintf("Origin of the goods that you supplied%.100s", words.After(" to ", words.OneLine(r.Shop)))
	if r.IsReply {
		subject = fmt.Sprintf("Origin of the goods that you bought%.100s", words.After(" from ", words.OneLine(r.Supplier)))
	}
	if r.Warns {
		subject = fmt.Sprintf("Stop or warning on goods that you bought%.100s", words.After(" from ", words.OneLine(r.Supplier)))
	}
	fmt.Fprintf(&message, "Subject: %s\r\n", strings.ReplaceAll(mime.QEncoding.Encode("utf-8", subject), "?= =?", "?=\r\n =?"))
	fmt.Fprintf(&message, "MIME-Version: 1.0\r\nContent-Type: multipart/mixed;\r\n boundary=%s\r\n\r\n", parts.Boundary())

	part, _ := parts.CreatePart(textproto.MIMEHeader{
		"Content-Type":              {"text/plain; charset=utf-8"},
		"Content-Transfer-Encoding": {"quoted-printable"},
	})
	text := quotedprintable.NewWriter(part)
	fmt.Fprint(text, r.Letter())
	_ = text.Close()

	attach(parts, r.FileName()+".xlsx", WorkbookType, workbook)
	attach(parts, r.FileName()+".zip", "application/zip", archive)
	_ = parts.Close()
	return message.Bytes()
}

func attach(parts *multipart.Writer, name, mediaType string, content []byte) {
	if content == nil {
		return
	}
	part, _ := parts.CreatePart(textproto.MIMEHeader{
		"Content-Type":              {mediaType},
		"Content-Disposition":       {mime.FormatMediaType("attachment", map[string]string{"filename": name})},
		"Content-Transfer-Encoding": {"base64"},
	})
	for line := range slices.Chunk(base64.StdEncoding.AppendEncode(nil, content), base64LineBytes) {
		fmt.Fprintf(part, "%s\r\n", line)
	}
}

const letter = `Dear %s,

Customs and our customers ask us where the metals, stones and pearls in our goods came from. The attached workbook lists what we bought from you and cannot yet answer for.

Please fill in the yellow cells and send it back; "unknown" helps us more than a guess. Later buyers will see the origins, but not your name or your invoices.

You need no account and no special program. ` + ownRecords + `

Thank you,
%s
`

const replyLetter = `Dear %s,

%sHere is what our records say today about the origin of the goods that you bought from us. The .zip file has a declaration for each invoice, with any stops and warnings: open declaration.html to read it.

If you keep your records with the program Custody, import this e-mail or the .zip file there.

Regards,
%s
`
