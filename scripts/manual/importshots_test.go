package manual

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// picturedList is made up. Its origins raise a question, and the name in its last row raises a doubt.
const picturedList = `SKU,Name,Metal,Center Stone,Center Ct,Side Stones,Stone Origin
N-1,Sapphire ring,14K white gold,Sapphire,1.20,Diamond,Sri Lanka
N-2,Ruby pendant,18K gold,Ruby,0.85,Diamond,Mozambique
N-3,Solitaire ring,Platinum 950,Diamond,0.61,,Canada
N-4,Amber Sunset band,14K gold,,,,
`

// importScreenshots walks through the three screens of an import. It signs nothing, so the story goes on unchanged.
func (s *stage) importScreenshots(t *testing.T) {
	browser := browsertest.New(t)
	take := func(name string, heightMin int64) { takeShot(t, browser, name, 1280, heightMin) }
	choose := func(key, answer string) {
		browsertest.Eval[bool](browser, `(key, answer) => !document.querySelector('[data-key^="' + key + '"] [value="' + answer + '"]').click()`, key, answer)
		browser.Text() // waits for the preview that an answer reloads
	}
	browser.Open(s.openShopPage(t) + "do/import")
	browser.Choose("Stock list", "new-pieces.csv", []byte(picturedList))
	browser.Click("Look at it")
	browser.Shows("What does each column mean?")
	choose("nature", "natural")
	take("import-columns", 800)

	browser.Click("Continue")
	browser.Shows("the origin of the center stone?")
	take("import-rows", 1060)

	choose("origin:", "that-stone")
	browser.Click("Continue")
	browser.Shows("Register 4 new lines?", "Sri Lanka")
	take("import-summary", 900)
	browser.Click("Cancel")
}
