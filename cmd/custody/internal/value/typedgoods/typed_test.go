package typedgoods

import (
	"errors"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

func typedStone(name, text string) Fields {
	f := Fields{"carat": "1.01", "nature": "natural", "acquired": "produced"}
	f[name] = text
	return f
}

func TestFieldsAndLinesAgree(t *testing.T) {
	for _, c := range [][3]string{
		{"shape", "RBC", "round"}, {"cut", "EX", "excellent"}, {"clarity", "vs1", "VS1"}, {"colour", "G-H", "G_H"},
		{"length", "6,48mm", "6.48"}, {"depth", "61.5%", "61.5"},
	} {
		stone, err := typedStone(c[0], c[1]).Registration()
		if err != nil {
			t.Errorf("%q: %v", c, err)
			continue
		}
		for _, text := range c[1:] {
			if line, err := ParseGoods(c[0] + "=" + text); err != nil || !proto.Equal(line.Description, stone.Description) {
				t.Errorf("%s=%s: got %v, %v, want %v", c[0], text, line, err, stone.Description)
			}
		}
	}
}

func TestErrorsNameTheirField(t *testing.T) {
	for _, c := range [][2]string{
		{"carat", ""}, {"carat", "1,010"}, {"carat", "-1"}, {"pieces", "-1"}, {"nature", ""}, {"acquired", ""}, {"shape", "R"},
		{"clarity", "VS1+"}, {"length", "6.4812"}, {"origin", "XX"}, {"processed-in", "Atlantis"}, {"is", "mass=x"},
	} {
		_, err := typedStone(c[0], c[1]).Registration()
		if e, ok := errors.AsType[*fault.Error](err); !ok || e.Field != c[0] {
			t.Errorf("%q: got %v", c, err)
		}
	}
}

func FuzzFields(f *testing.F) {
	for i := range StoneFields {
		f.Add(uint8(i), "1,5")
	}
	f.Fuzz(func(t *testing.T, field uint8, text string) {
		r, err := typedStone(StoneFields[int(field)%len(StoneFields)], text).Registration()
		if err != nil {
			return
		}
		if _, err := checkForm(r); err != nil {
			t.Fatal(err)
		}
	})
}

func TestTypedErrorsSayWhatToType(t *testing.T) {
	for _, c := range [][3]string{
		{"colour", "VS1", "D to Z"}, {"clarity", "G", "such as IF"}, {"species", "ruby", "from diamond to gem"},
		{"is", "14k white gold", "gold 3.2g"},
	} {
		if _, err := typedStone(c[0], c[1]).Registration(); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: got %v", c, err)
		}
	}
}
