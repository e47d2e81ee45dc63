package money

import (
	"bytes"
	"encoding/json"
	"math"
	"slices"
	"testing"
)

var typed = map[string]string{
	"€4.500": "4500 EUR", "5252eur": "5252 EUR", "4.500,5 €": "4500.50 EUR", "USD 1,234,567": "1234567 USD",
	"4500.00 USD": "4500.00 USD", "900 USD/ct": "900 USD/ct", "9USD each": "9 USD each", "9EUR/g": "9 EUR/g",
	"4500": "", "$4500": "", "-5 EUR": "", "4.500 KWD": "", "1.2345 EUR": "", "5k EUR": "", "12 XYZ": "",
	"on request": "", "9 USD/ct each": "", " each": "", "20000000000000 EUR": "",
}

func TestParse(t *testing.T) {
	for text, want := range typed {
		if got, err := Parse(text); got.String() != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

func TestArithmetic(t *testing.T) {
	for want, got := range map[string]Price{
		"909 USD":       Stored("900 USD/ct").For(1, 202_000),
		"0.01 USD":      Stored("0.01 USD/g").For(1, 500_000),
		"28.50 EUR":     Stored("9.5 EUR each").For(3, 0),
		"900 USD/ct":    Stored("900 USD/ct").For(1, 0),
		"9999 USD/g":    Stored("9999 USD/g").For(1, math.MaxUint64),
		"100 net":       Stored("100 net").For(2, 1),
		"3.33 EUR each": Stored("10 EUR").Rate(Each, 3),
		"":              Stored("10 EUR").Share(1, 0),
	} {
		if got.String() != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSumOmitsTextAndDoesNotOverflow(t *testing.T) {
	var sum Sum
	for _, text := range []string{"", "on request", "100 net", " EUR", "5 EUR/ct", "0.5 EUR"} {
		sum.Add(Stored(text))
	}
	for range 20_000 {
		sum.Add(New(1e15, "USD"))
	}
	if !slices.Equal(sum.Texts(), []string{"0.50 EUR", "200000000000000000 USD"}) ||
		sum.Omitted != 4 || sum.Cents("USD") != math.MaxUint64 {
		t.Errorf("%q, %d omitted, %d cents", sum.Texts(), sum.Omitted, sum.Cents("USD"))
	}
}

func FuzzParse(f *testing.F) {
	for text := range typed {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, _ := json.Marshal(Stored(text))
		if want, _ := json.Marshal(text); !bytes.Equal(got, want) || !Stored(text).WithCents().Equal(Stored(text)) {
			t.Fatalf("stored as %s, want %s", got, want)
		}
		p, err := Parse(text)
		if (err != nil || text == "") != p.IsZero() || !p.IsZero() && p.Currency() == "" {
			t.Fatalf("%q, %v", p, err)
		}
		if again, err := Parse(p.String()); err != nil || !again.Equal(p) || Stored(p.String()) != p {
			t.Fatalf("%q is read again as %q, %v", p, again, err)
		}
	})
}
