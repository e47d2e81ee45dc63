package business

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// noneRewordedSetting is set once RewordedTexts has found nothing on this computer.
const noneRewordedSetting book.Setting = "none reworded"

// TextReworded is the code of a warning about a stored text that release 350d5ede may have changed. Its page reworded
// all that it showed to a shop on its own, and saving a form stored the result.
const TextReworded fault.Code = "text-reworded"

// rewordings pairs each phrase that the page of that release wrote with the phrase that it replaced. The page also
// deleted some phrases, which leaves no trace.
var rewordings = [][2]string{
	{"ot recorded for certain yet", "ot confirmed yet"},
	{"Ask a lawyer", "Ask your association or a lawyer"},
	{"Ask your supplier about these goods.", "Ask your association about these goods."},
	{"Check both records.", "Call your association about it."},
	{"Find out why before you buy them.", "Call your association before you buy them."},
	{"; find out why before you sell yours", "; call your association before you sell yours"},
	{"; ask the shop for the full record", "; ask your association to screen the full record"},
	{"The bundle is whole.", "The bundle verifies."},
	{"The summary is whole.", "The summary verifies."},
	{"the shop's own signature on its summary", "the associations' signatures on its summary"},
	{"The shop's summary lists", "The associations' summary lists"},
	{"The shop's own signature was checked", "The associations' signatures were checked"},
	{"has your own summary of", "has what the associations signed of"},
	{"later news", "recalls and other advisories of the associations"},
	{"no accredited issuer vouches for the origin", "no accredited issuer has confirmed the origin"},
	{"is NOT on record: no summary", "is NOT confirmed: no summary"},
	{"is not on record as a document", "is not confirmed as a document"},
	{"an earlier claim", "an earlier or confirmed claim"},
	{"lists it until it is recorded", "lists it until it is confirmed"},
	{"Whoever gets a proof still sees", "Every association still sees"},
	{"whoever gets a proof can read its", "every association can read its"},
	{"Every paper that you print for it warns", "Whoever scans its QR code is warned"},
	{"its tag again", "its tag and QR codes again"},
	{"so its record shows a warning", "so its QR code shows a warning"},
	{"your records cannot be read just now", "too few associations answer just now"},
	{"Your records are still opening", "The nodes have no leader at the moment"},
	{"This computer has too much to do", "The node has too much to do"},
	{"Your records are closing; try again", "The node is shutting down; ask another node"},
	{"Your records did not answer in time", "The node did not answer in time"},
	{"Your records could not be verified", "A node's answer could not be verified"},
	{"your records could not be read, so", "no node answered, so"},
	{"try again later", "try again when the node answers"},
}

// RewordedTexts returns a warning for each stored text that contains one of the rewordings.
func (s *Business) RewordedTexts() ([]Warning, error) {
	if needed, err := s.needsRewordingCheck(); err != nil || !needed {
		return nil, err
	}
	all, err := s.Book.TypedTexts("* *")
	if err != nil {
		return nil, err
	}
	warnings := s.rewordingWarnings(all)
	if len(warnings) == 0 {
		_ = s.Book.UpdateCopy(func(t *book.Tx) error { // else the next call looks again
			t.SetSetting(noneRewordedSetting, "true")
			return nil
		})
	}
	return warnings, nil
}

// needsRewordingCheck reports whether the book may have reworded texts that nobody has checked. Only the book of a
// shop on its own can have them, or a book to which such a shop's stock was carried.
func (s *Business) needsRewordingCheck() (bool, error) {
	checked, err := book.TextsChecked.Get(s.Book, book.NoKey{})
	if err != nil {
		return false, err
	}
	none, err := s.Book.Setting(noneRewordedSetting)
	if err != nil {
		return false, err
	}
	carried, err := book.CarriedFrom.All(s.Book)
	if err != nil {
		return false, err
	}
	isDone := checked != "" || none != ""
	isAffected := s.IsSelfKept() || len(carried) > 0
	isStillCarrying := slices.Contains(slices.Collect(maps.Values(carried)), "")
	return isAffected && !isDone && !isStillCarrying, nil
}

// rewordingWarnings returns one warning for each distinct reworded text, with the places where the text is stored.
func (s *Business) rewordingWarnings(all []book.TypedText) []Warning {
	var warnings []Warning
	places := map[string][]string{}
	for _, t := range all {
		at := slices.IndexFunc(rewordings, func(r [2]string) bool { return strings.Contains(t.Text, r[0]) })
		if at < 0 {
			continue
		}
		if places[t.Text] == nil {
			before, after, _ := strings.Cut(t.Text, rewordings[at][0])
			values := map[string]string{"text": t.Text, "typed": before + rewordings[at][1] + after}
			if t.Item != (ledger.ItemID{}) {
				values["item"] = t.Item.String()
			}
			warnings = append(warnings, Warning{Code: TextReworded, Values: values})
		}
		place := t.Field
		if t.Item != (ledger.ItemID{}) {
			place += " of " + s.ItemName(t.Item)
		}
		places[t.Text] = words.AppendOnce(places[t.Text], place)
	}
	for i, w := range warnings {
		warnings[i].Message = fmt.Sprintf("An earlier version of this program may have changed your words in the %s: “%s”. "+
			"You may have typed “%s”.",
			words.Some(places[w.Values["text"]], rewordedPlacesShown, "and"), words.OneLine(w.Values["text"]),
			words.OneLine(w.Values["typed"]))
	}
	return warnings
}

const rewordedPlacesShown = 10

// DismissReworded ends the warnings with the code TextReworded, on all computers of the business.
func (s *Business) DismissReworded() error {
	return book.TextsChecked.Set(s.Book, book.NoKey{}, "true")
}
