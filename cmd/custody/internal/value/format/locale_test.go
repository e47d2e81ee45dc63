package format

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

func TestMoney(t *testing.T) {
	for _, c := range [][3]string{
		{"US", "1500 USD", "$1,500"}, {"US", "1234567.5 USD/ct", "$1,234,567.50/ct"}, {"US", "999 USD each", "$999 each"},
		{"US", "1500 CAD", "1500 CAD"}, {"CA", "1500 USD", "1500 USD"}, {"CA", "1500 CAD", "$1,500"}, {"GB", "1500 GBP", "£1,500"},
		{"BE", "4500 EUR", "4500 EUR"}, {"", "1500 USD", "1500 USD"}, {"US", "on request", "on request"},
	} {
		if got := Locale(c[0]).Money(c[1]); got != c[2] {
			t.Errorf("%s writes %s as %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestSignIsResolvedOnlyWhereItFits(t *testing.T) {
	for _, c := range [][3]string{
		{"US", "$1,500", "1,500 USD"}, {"US", " $ 1,500.50 ", "1,500.50 USD"}, {"US", "1500$", "1500 USD"}, {"CA", "$20/ct", "20 CAD/ct"},
		{"US", "$35 each", "35 USD each"}, {"US", "cash $500", "cash 500 USD"}, {"US", "$500 trade-in", "500 USD trade-in"},
		{"US", "12,000 dollars", "12,000 USD"}, {"IN", "Rs. 1,50,000", "1,50,000 INR"}, {"JP", "¥5000", "5000 JPY"},
		{"BE", "$1,500", ""}, {"US", "HK$1,500", ""}, {"US", "$1,500 CAD", ""}, {"US", "CAD $1,500", ""}, {"US", "1500", ""}, {"US", "¥500", ""},
	} {
		want := c[2]
		if want == "" {
			want = c[1]
		}
		if got := Locale(c[0]).ResolveSign(c[1]); got != want {
			t.Errorf("%s reads %q as %q, want %q", c[0], c[1], got, want)
		}
	}
}

func TestShownAmountsAndDatesCanBeTypedBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := rapid.SampledFrom([]Locale{"US", "CA", "GB", "AU", "BE", "JP"}).Draw(t, "country")
		want := parse.PriceCell{Cents: rapid.Uint64Range(1, 1e12).Draw(t, "cents")}
		shown := l.Money(money.Decimal(want.Cents) + " " + l.Currency())
		got, err := parse.Price(l.ResolveSign(shown), parse.Style{Decimal: parse.Point, Thousands: parse.Comma})
		if codes := parse.Currencies(got.Sign); err != nil || got.Cents != want.Cents || len(codes) != 1 || codes[0] != l.Currency() {
			t.Fatalf("%s is read as %v, %v", shown, got, err)
		}
		day := time.Unix(rapid.Int64Range(1e9, 3e9).Draw(t, "time"), 0).UTC()
		date := day.Format(time.DateOnly)
		for _, shown := range []string{l.Day(day), l.DayText(date)} {
			if got := l.ResolveDate(shown); got != date {
				t.Fatalf("%s is read as %s, want %s", shown, got, date)
			}
		}
	})
}

func TestAmbiguousDatesFollowTheCountry(t *testing.T) {
	for l, want := range map[Locale]string{"US": "2026-03-04", "BE": "2026-04-03", "CA": "3/4/2026", "JP": "3/4/2026", "": "3/4/2026"} {
		if got := l.ResolveDate("3/4/2026"); got != want {
			t.Errorf("%q reads 3/4/2026 as %s, want %s", l, got, want)
		}
	}
	if got := Locale("US").ResolveDate("13/4/2026"); got != "13/4/2026" {
		t.Errorf("a US shop's 13/4/2026 is read as %s", got)
	}
}
