package parse

import (
	"bytes"
	"io"
	"mime"
	"mime/multipart"
	"net/mail"
	"net/textproto"
	"strings"
)

// Attachments returns the decoded parts of a saved e-mail and of messages forwarded in it, except images and web
// pages. It returns nil if content is no MIME message.
func Attachments(content []byte) [][]byte {
	var a attachments
	a.addMessage(bytes.TrimPrefix(content, []byte("\ufeff")), 0)
	return a.files
}

type attachments struct {
	files [][]byte
	parts int
}

func (a *attachments) addMessage(content []byte, depth int) (isMessage bool) {
	message, err := mail.ReadMessage(bytes.NewReader(content[len(envelope.Find(content)):]))
	if err != nil || message.Header.Get("Content-Type") == "" {
		return false
	}
	a.addPart(textproto.MIMEHeader(message.Header), message.Body, depth+1)
	return true
}

func (a *attachments) addPart(header textproto.MIMEHeader, body io.Reader, depth int) {
	a.parts++
	mediaType, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	if depth > depthMax || strings.HasPrefix(mediaType, "image/") || mediaType == "text/html" {
		return
	}
	body = decoded(header, body)
	if !strings.HasPrefix(mediaType, "multipart/") {
		// Half a table could end in half a country's name.
		if content, err := io.ReadAll(body); err == nil && !a.addMessage(content, depth) {
			a.files = append(a.files, content)
		}
		return
	}
	for parts := multipart.NewReader(body, parameters["boundary"]); a.parts < partsMax; {
		part, err := parts.NextRawPart()
		if err != nil {
			return
		}
		a.addPart(part.Header, part, depth+1)
	}
}
