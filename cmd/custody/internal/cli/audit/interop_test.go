package audit

import (
	"strings"
	"testing"
)

func TestEveryFormLeadsBackToTheSameID(t *testing.T) {
	const item = "QK71AASVY1P6XRCYAHTYA6RED972DBP74"
	for kind, id := range map[string]string{"item": item, "party": "CQAT0ZWCGH699ARK68HRYT0VBQD1DB7TK", "event": strings.Repeat("fb", 32)} {
		first, _ := formsOf(id)
		for _, encoding := range []string{"base64", "hex"} {
			if again, _ := formsOf(first[encoding]); again[kind] != id {
				t.Errorf("%s by way of %s: %v", id, encoding, again)
			}
		}
	}
	for _, text := range []string{"", "====", item[:32] + "0", item[1:]} {
		if forms, ok := formsOf(text); ok {
			t.Errorf("%q is taken for %v", text, forms)
		}
	}
}
