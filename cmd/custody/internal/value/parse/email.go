package parse

import (
	"bytes"
	"encoding/base64"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	// EmailBytesMax is the size limit of a saved e-mail, attachments included.
	EmailBytesMax = 32 << 20
	// Parts past these limits are not decoded.
	depthMax = 8
	partsMax = 200
)

// EmailText returns every reading of a MIME message, web page or plain text, one after the other:
// its decoded parts, attachments and forwarded messages, and last the content itself.
// A passage may therefore occur more than once, the best reading first.
func EmailText(content []byte) string {
	var e extractor
	e.addFile(content, 0)
	return e.text.String()
}

type extractor struct {
	text  strings.Builder
	parts int
}

// envelope matches the line that mbox and Apple Mail put before the header.
var envelope = lazyregexp.New(`\A(From [^\n]*|\d+ *)?\n+`)

// rawText undoes the UTF-16 inside Outlook's .msg files and the line breaks of pasted quoted-printable.
var rawText = strings.NewReplacer("\x00", "", "=\n", "")

// addFile goes by content: mail programs often label attachments application/octet-stream.
func (e *extractor) addFile(content []byte, depth int) {
	content = keyfile.DecodeText(content)
	message, err := mail.ReadMessage(bytes.NewReader(content[len(envelope.Find(content)):]))
	if err == nil && message.Header.Get("Content-Type")+message.Header.Get("Content-Transfer-Encoding") != "" {
		e.addPart(textproto.MIMEHeader(message.Header), message.Body, depth+1)
		if depth > 0 {
			return
		}
	}
	text := rawText.Replace(string(content))
	if strings.Contains(text, "<") {
		e.text.WriteString(HTMLText(text) + "\n")
	}
	e.text.WriteString(text + "\n")
}

// addPart keeps what it can decode of a damaged part. Links and ids have checksums.
func (e *extractor) addPart(header textproto.MIMEHeader, body io.Reader, depth int) {
	e.parts++
	mediaType, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	if depth > depthMax || strings.HasPrefix(mediaType, "image/") {
		return
	}
	body = decoded(header, body)
	if !strings.HasPrefix(mediaType, "multipart/") {
		content, _ := io.ReadAll(body)
		e.addFile(content, depth)
		return
	}
	for parts := multipart.NewReader(body, parameters["boundary"]); e.parts < partsMax; {
		part, err := parts.NextRawPart()
		if err != nil {
			return
		}
		e.addPart(part.Header, part, depth+1)
	}
}

func decoded(header textproto.MIMEHeader, body io.Reader) io.Reader {
	switch strings.ToLower(header.Get("Content-Transfer-Encoding")) {
	case "base64":
		return base64.NewDecoder(base64.StdEncoding, withoutBlanks{body})
	case "quoted-printable":
		return quotedprintable.NewReader(body)
	}
	return body
}

// withoutBlanks replaces spaces and tabs by line breaks, which a base64 decoder skips. Mail servers may pad lines
// (RFC 2045, section 6.8).
type withoutBlanks struct{ io.Reader }

func (r withoutBlanks) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	for i, b := range p[:n] {
		if b == ' ' || b == '\t' {
			p[i] = '\n'
		}
	}
	return n, err
}
