package parse

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// mailPartsMax limits the parts of all messages in a file.
const mailPartsMax = 10_000

// Mail is what a saved e-mail or a mailbox (mbox) file contains.
type Mail struct {
	// Parts are those of all messages and of the messages forwarded in them, except images and web pages.
	Parts []MailPart
	// Messages has the forwarded ones too.
	Messages []*Message
	// Damage is the first reason why Parts is incomplete, or nil.
	Damage error

	partsCount int
}

// MailPart is a decoded attachment, or the text of a message.
type MailPart struct {
	Name    string // of the file; empty if the message gives none
	Content []byte
	Message *Message // the innermost one that has the part
}

// Message is one e-mail.
type Message struct {
	Content []byte
	Sent    time.Time // zero if it has no date
	// Texts are what a reader sees: the subject, and the text in each of its forms, such as plain text and a web page.
	Texts       []string
	HasPictures bool
}

// ReadMail returns nil if content is neither a MIME message nor a mailbox of such messages.
func ReadMail(content []byte) *Mail {
	var m Mail
	if !m.addMailbox(bytes.TrimPrefix(content, []byte("\ufeff")), 0) {
		return nil
	}
	return &m
}

// Attachments returns the content of the parts that ReadMail finds, or nil. It does not report damage.
func Attachments(content []byte) (files [][]byte) {
	if m := ReadMail(content); m != nil {
		for _, part := range m.Parts {
			files = append(files, part.Content)
		}
	}
	return files
}

// nextMessage matches the line that starts a further message of a mailbox, and the start of that message's header.
// Not every mail program escapes other lines that start with "From ".
var nextMessage = lazyregexp.New(`\nFrom [^\n]*\n[!-9;-~]+:`)

// addMailbox adds one message, or all those of a mailbox. It reports whether any is a MIME message.
func (m *Mail) addMailbox(content []byte, depth int) (isMail bool) {
	for bytes.HasPrefix(content, []byte("From ")) {
		separator := nextMessage.Find(content)
		if separator == nil {
			break
		}
		end := bytes.Index(content, separator) + 1
		if m.addMessage(content[:end], depth) {
			isMail = true
		}
		content = content[end:]
	}
	return m.addMessage(content, depth) || isMail
}

func (m *Mail) addMessage(content []byte, depth int) (isMessage bool) {
	parsed, err := mail.ReadMessage(bytes.NewReader(content[len(envelope.Find(content)):]))
	if err != nil {
		if bytes.HasPrefix(content, []byte("From ")) && bytes.Contains(content, []byte("\nContent-Type:")) {
			m.noteDamage(errors.New("the header of a message is damaged"))
		}
		return false
	}
	if parsed.Header.Get("Content-Type") == "" {
		return false
	}
	sent, _ := parsed.Header.Date() // A draft has no date.
	message := &Message{Content: content, Sent: sent, Texts: []string{headerText(parsed.Header.Get("Subject"))}}
	m.Messages = append(m.Messages, message)
	m.addPart(message, textproto.MIMEHeader(parsed.Header), parsed.Body, depth+1)
	return true
}

func (m *Mail) addPart(message *Message, header textproto.MIMEHeader, body io.Reader, depth int) {
	if m.partsCount++; m.partsCount > mailPartsMax || depth > depthMax {
		m.noteDamage(fmt.Errorf("it has more than %d parts, or more than %d levels of them", mailPartsMax, depthMax))
		return
	}
	mediaType, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	if strings.HasPrefix(mediaType, "image/") {
		message.HasPictures = true
		return
	}
	body = decoded(header, body)
	if mediaType == "text/html" {
		message.addPage(body)
		return
	}
	if strings.HasPrefix(mediaType, "multipart/") {
		m.addMultipart(message, body, parameters["boundary"], depth)
		return
	}
	name := fileName(header, parameters)
	content, err := io.ReadAll(body)
	if err != nil { // Half a table could end in half a country's name.
		m.noteDamage(fmt.Errorf("%.80q is cut short or damaged", cmp.Or(name, mediaType)))
		return
	}
	if m.addMailbox(content, depth) {
		return
	}
	m.Parts = append(m.Parts, MailPart{name, content, message})
	if name == "" && cmp.Or(mediaType, "text/plain") == "text/plain" {
		message.Texts = append(message.Texts, string(content))
	}
}

// addPage adds the text of a web page.
func (m *Message) addPage(page io.Reader) {
	var text strings.Builder
	tokens := html.NewTokenizer(page)
	var element atom.Atom // whose start tag came last
	for kind := tokens.Next(); kind != html.ErrorToken; kind = tokens.Next() {
		token := tokens.Token()
		if kind == html.TextToken && element != atom.Style && element != atom.Script {
			text.WriteString(token.Data)
		}
		if element = 0; kind == html.StartTagToken {
			element = token.DataAtom
		}
		m.HasPictures = m.HasPictures || token.DataAtom == atom.Img
		if slices.Contains([]atom.Atom{atom.P, atom.Div, atom.Br, atom.Td, atom.Li}, token.DataAtom) {
			text.WriteString("\n")
		}
	}
	m.Texts = append(m.Texts, text.String())
}

func (m *Mail) addMultipart(message *Message, body io.Reader, boundary string, depth int) {
	// Package multipart reports a normal end if the message is cut in the header of a part.
	content, err := io.ReadAll(body)
	_, epilogue, isClosed := bytes.Cut(content, []byte("--"+boundary+"--"))
	if err != nil || !isClosed {
		m.noteDamage(errors.New("a message is cut short"))
	}
	if bytes.Contains(bytes.ToLower(epilogue), []byte("\ncontent-type:")) {
		m.noteDamage(errors.New("another message follows, without a mailbox's separator"))
	}
	parts := multipart.NewReader(bytes.NewReader(content), boundary)
	for m.partsCount <= mailPartsMax {
		part, err := parts.NextRawPart()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			m.noteDamage(errors.New("a message is damaged"))
			return
		}
		m.addPart(message, part.Header, part, depth+1)
	}
}

func (m *Mail) noteDamage(err error) {
	if m.Damage == nil {
		m.Damage = err
	}
}

// fileName returns the name of an attachment, given its header and the parameters of its Content-Type.
func fileName(header textproto.MIMEHeader, typeParameters map[string]string) string {
	_, disposition, _ := mime.ParseMediaType(header.Get("Content-Disposition"))
	return headerText(cmp.Or(disposition["filename"], typeParameters["name"]))
}

// headerText decodes the value of a header, or returns it as it is.
func headerText(value string) string {
	if plain, err := new(mime.WordDecoder).DecodeHeader(value); err == nil {
		return plain
	}
	return value
}
