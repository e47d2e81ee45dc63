package parse

import (
	"encoding/base64"
	"strings"
	"testing"
)

const link = "custody-card:ABC123:North+Gems"

func encoded(mediaType, body string) string {
	return "Content-Type: " + mediaType + "\r\nContent-Transfer-Encoding: BASE64\r\n\r\n" +
		base64.StdEncoding.EncodeToString([]byte(body)) + "\r\n"
}

func mixed(boundary string, parts ...string) string {
	line := "\r\n--" + boundary
	return "From: office@example.org\r\nContent-Type: multipart/mixed;\r\n boundary=" + boundary + "\r\n" +
		line + "\r\n" + strings.Join(parts, line+"\r\n") + line + "--\r\n"
}

func savedForms() map[string]string {
	wide := strings.Join(strings.Split(link, ""), "\x00") + "\x00"
	page := "<p>custody-<wbr>card:<span class=x>ABC</span>&shy;123:North&#43;Gems</p><p>Regards</p>"
	plain := encoded("text/plain", link)
	return map[string]string{
		"plain":            link,
		"angle brackets":   "<" + link + ">",
		"href":             `<a href="` + link + `">Join</a>`,
		"HTML":             page,
		"base64":           plain,
		"base64 HTML":      encoded("text/html", page),
		"quoted-printable": "Content-Transfer-Encoding: quoted-printable\n\ncustody-card=3AABC=\n123:North+Gems",
		"attachment":       mixed("a", encoded("image/png", "logo"), encoded("application/octet-stream", "\xff\xfe"+wide)),
		"forwarded":        mixed("a", "Content-Type: message/rfc822\r\n\r\n"+mixed("b", plain)),
		"cut short":        strings.TrimSuffix(mixed("a", plain), "--a--\r\n"),
		"mbox":             "From office@example.org Tue Dec 29 10:00:00 2026\n" + plain,
		"Apple Mail":       "1234      \n" + plain + "<?xml?>",
		"Outlook":          "\xd0\xcf\x11\xe0\x00" + wide,
	}
}

func TestEmailText(t *testing.T) {
	for name, saved := range savedForms() {
		if text := EmailText([]byte(saved)); !strings.Contains(text, link) || strings.Contains(text, "GemsRegards") {
			t.Errorf("%s: got %q", name, text)
		}
	}
}

func TestDepthLimit(t *testing.T) {
	message := link
	for depth := 1; depth <= depthMax+1; depth++ {
		message = encoded("message/rfc822", message)
		if found := strings.Contains(EmailText([]byte(message)), link); found != (depth <= depthMax) {
			t.Errorf("depth %d: found = %t", depth, found)
		}
	}
}

func FuzzEmailText(f *testing.F) {
	for _, saved := range savedForms() {
		f.Add([]byte(saved))
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if text := EmailText(content); len(text) > 16*(len(content)+1) {
			t.Errorf("%d bytes of text from %d", len(text), len(content))
		}
	})
}
