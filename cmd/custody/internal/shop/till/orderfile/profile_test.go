package orderfile

import (
	"fmt"
	"os"
	"testing"
)

func TestProfiles(t *testing.T) {
	for name, want := range map[string]string{
		"woocommerce-orders": "WooCommerce; 505 2 P-6 10000 CA",
		"etsy-orders":        "Etsy; 9001 1 P-5 56000 DE",
		"order-after-edit":   "Shopify; #7 1 P-5 60000 ",
	} {
		content, err := os.ReadFile("../../../files/platform/testdata/" + name + ".csv")
		if err != nil {
			t.Fatal(err)
		}
		f, err := Read(content, Options{Country: "US"})
		if err != nil {
			t.Fatal(err)
		}
		got := f.Source
		for _, l := range f.Lines {
			if l.Kind == Sale {
				got += fmt.Sprintf("; %s %d %s %d %s", l.Order, l.Quantity, l.SKU, l.Cents, l.Country)
			}
		}
		if got != want {
			t.Errorf("%s: sold %q, want %q", name, got, want)
		}
	}
}
