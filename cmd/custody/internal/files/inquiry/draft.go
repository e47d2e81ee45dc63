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

// FileName returns a name for the request's files, without an extension. It is safe on every system.
func (r Request) FileName() string {
	name := []rune(strings.Join(parse.Words(r.Supplier), "-"))
	return "origin-request-" + cmp.Or(string(name[:min(len(name), nameRunesMax)]), "supplier")
}

// Draft returns an e-mail with the workbook attached, which mail programs open as unsent. to may be nil.
func (r Request) Draft(to *mail.Address, workbook []byte) []byte {
	var message bytes.Buffer // writing to it cannot fail
	parts := multipart.NewWriter(&message)
	fmt.Fprint(&message, "X-Unsent: 1\r\n", "X-Uniform-Type-Identifier: com.apple.mail-draft\r\n")
	if to != nil {
		fmt.Fprintf(&message, "To: %s\r\n", to)
	}
	subject := fmt.Sprintf("Origin of the goods that you supplied%.100s", words.After(" to ", words.OneLine(r.Shop)))
	fmt.Fprintf(&message, "Subject: %s\r\n", strings.ReplaceAll(mime.QEncoding.Encode("utf-8", subject), "?= =?", "?=\r\n =?"))
	fmt.Fprintf(&message, "MIME-Version: 1.0\r\nContent-Type: multipart/mixed;\r\n boundary=%s\r\n\r\n", parts.Boundary())

	part, _ := parts.CreatePart(textproto.MIMEHeader{
		"Content-Type":              {"text/plain; charset=utf-8"},
		"Content-Transfer-Encoding": {"quoted-printable"},
	})
	text := quotedprintable.NewWriter(part)
	fmt.Fprintf(text, letter, words.OneLine(r.Supplier), words.OneLine(r.Shop))
	_ = text.Close()

	part, _ = parts.CreatePart(textproto.MIMEHeader{
		"Content-Type":              {WorkbookType},
		"Content-Disposition":       {mime.FormatMediaType("attachment", map[string]string{"filename": r.FileName() + ".xlsx"})},
		"Content-Transfer-Encoding": {"base64"},
	})
	for line := range slices.Chunk(base64.StdEncoding.AppendEncode(nil, workbook), base64LineBytes) {
		fmt.Fprintf(part, "%s\r\n", line)
	}
	_ = parts.Close()
	return message.Bytes()
}

const letter = `Dear %s,

Customs and our customers ask us where the metals, stones and pearls in our goods were mined, grown or farmed, and who owned them before. The attached workbook lists what we bought from you and cannot yet answer for.

Please fill in the yellow cells and send the workbook back. One row answers for a material in a whole invoice. Where you do not know, choose "unknown": that helps us more than a guess. You need no account and no special program.

Countries, mining companies, refiners, and earlier owners by role and country go into a shared record that later buyers can read. Your name and your invoices do not.

Thank you,
%s
`
