package relay

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
)

func FuzzParseLetter(f *testing.F) {
	f.Add([]byte(letterFormat + book.JSONText(letter{Serial: 1, Lines: []origin.MemberLine{{Material: "gold", State: inquiry.StatePassedOn}}})))
	f.Add([]byte(letterFormat + `{"lines":[{"sale":"00","material":"a\nb"}]}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		l, ok := parseLetter(body)
		for _, line := range l.Lines {
			if !ok || line.Material == "" || len(line.Material) > materialBytesMax || strings.ContainsAny(line.Material, "\r\n") {
				t.Errorf("line %+v passed", line)
			}
		}
	})
}
