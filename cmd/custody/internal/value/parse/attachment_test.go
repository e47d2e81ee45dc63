package parse

import (
	"slices"
	"strings"
	"testing"
)

// withFile returns a made-up message with one attachment, whose content is its name.
func withFile(name string) string {
	return "Content-Type: multipart/mixed; boundary=b\n\n--b\nContent-Type: text/plain\n\nHello,\n\nFrom now on we recycle.\n" +
		"--b\nContent-Type: text/csv; name=" + name + "\n\n" + name + "\n--b--\n"
}

const mailboxLine = "From sales@example.org Mon Jan  4 09:00:00 2027\n"

var madeUpMailbox = mailboxLine + "Subject: no MIME\n\nHello\n\n" + mailboxLine + withFile("a") + "\nFrom \n" + withFile("b")

func TestReadMail(t *testing.T) {
	for name, test := range map[string]struct {
		content   string
		files     []string
		isDamaged bool
	}{
		"one message":      {withFile("a"), []string{"a"}, false},
		"mailbox":          {madeUpMailbox, []string{"a", "b"}, false},
		"CRLF":             {strings.ReplaceAll(madeUpMailbox, "\n", "\r\n"), []string{"a", "b"}, false},
		"attached mailbox": {"Content-Type: application/mbox\n\n" + madeUpMailbox, []string{"a", "b"}, false},
		"cut in a file":    {strings.TrimSuffix(madeUpMailbox, "\n--b--\n"), []string{"a"}, true},
		"cut after a file": {strings.TrimSuffix(madeUpMailbox, "--\n") + "\n", []string{"a", "b"}, true},
		"joined messages":  {withFile("a") + withFile("b"), []string{"a"}, true},
		"padded base64":    {"Content-Type: text/csv; name=abcd\nContent-Transfer-Encoding: base64\n\nYWJj \t\nZA== \n", []string{"abcd"}, false},
		"bad base64":       {"Content-Type: text/csv; name=a\nContent-Transfer-Encoding: base64\n\nY*==", nil, true},
		"too deep":         {strings.Repeat("Content-Type: message/rfc822\n\n", depthMax) + withFile("a"), nil, true},
		"at the limit":     {strings.Repeat(mailboxLine+"Content-Type: text/plain\n\n", mailPartsMax), nil, false},
		"above the limit":  {strings.Repeat(mailboxLine+"Content-Type: text/plain\n\n", mailPartsMax+1), nil, true},
	} {
		m := ReadMail([]byte(test.content))
		var files []string
		for _, part := range m.Parts {
			if part.Name == string(part.Content) && part.Name != "" {
				files = append(files, part.Name)
			}
		}
		if !slices.Equal(files, test.files) || (m.Damage != nil) != test.isDamaged {
			t.Errorf("%s: files %q, damage %v", name, files, m.Damage)
		}
	}
	if m := ReadMail([]byte("From Canada,1.01\nFrom Botswana,0.5\n")); m != nil {
		t.Errorf("a table is read as mail: %+v", m)
	}
}

func FuzzReadMail(f *testing.F) {
	f.Add([]byte(madeUpMailbox))
	f.Fuzz(func(t *testing.T, content []byte) {
		if m := ReadMail(content); m != nil && len(m.Parts) > mailPartsMax {
			t.Errorf("%d parts", len(m.Parts))
		}
	})
}
