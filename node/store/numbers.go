package store

import (
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	kindReport      = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT
	kindInscription = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION

	// distinctiveLength is the length from which a number identifies a stone without its laboratory.
	distinctiveLength = 7
)

// itemNumber is an outside id of an item, or the number of a laboratory report filed about it.
type itemNumber struct {
	rules.OutsideID
	since uint64 // index of the entry that gave it to the item
}

// numberKey is equal for ids that may name the same goods; sameNumber decides.
type numberKey struct {
	kind   custodyv1.OutsideIdKind
	number string
}

func numberKeyOf(id rules.OutsideID) numberKey {
	if id.Kind != kindReport && id.Kind != kindInscription {
		return numberKey{id.Kind, id.Number}
	}
	// A girdle reads "GIA 1234567", and is often entered like that.
	return numberKey{kindReport, strings.TrimPrefix(id.Number, id.Issuer)}
}

// NumberKey returns a text that is equal for all ids of which SameNumber may hold.
func NumberKey(id rules.OutsideID) string {
	key := numberKeyOf(id)
	return string(rune(key.kind)) + key.number
}

// SameNumber reports whether two ids name the same goods. Reports and inscriptions count alike, and the issuer may
// be spelt out, abbreviated or, beside a long number, absent. Signed advisories depend on it, so it is frozen
// (SPEC.md, section 21.3).
func SameNumber(a, b rules.OutsideID) bool { return sameNumber(a, b) }

func sameNumber(a, b rules.OutsideID) bool {
	if numberKeyOf(a) != numberKeyOf(b) {
		return false
	}
	if a.Issuer == "" || b.Issuer == "" { // a laboratory's own report has no issuer name
		return len(a.Number) >= distinctiveLength
	}
	return abbreviates(a.Issuer, b.Issuer) || abbreviates(b.Issuer, a.Issuer)
}

// abbreviates reports whether code is name, one of its words, or its initials. The issuer of a filed report is
// free text, such as "G.I.A.", "GIA Antwerp" or "Gemological Institute of America".
func abbreviates(code, name string) bool {
	code = strings.Join(nameWords(code), "")
	parts := nameWords(name)
	initials := ""
	for _, word := range parts {
		if word != "OF" && word != "THE" && word != "VOOR" {
			initials += word[:1]
		}
	}
	return code == strings.Join(parts, "") || len(parts) > 1 && (code == initials || slices.Contains(parts, code))
}

func nameWords(name string) []string {
	return strings.FieldsFunc(strings.ToUpper(name), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}

func isReport(kind custodyv1.DocumentKind) bool {
	return kind == custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT ||
		kind == custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
}

// numbers returns the current numbers of an item, oldest first.
func (s *Snapshot) numbers(item rules.Item) ([]itemNumber, error) {
	current, err := s.outsideIDs(item)
	if err != nil {
		return nil, err
	}
	mentions, err := s.mentions(item)
	if err != nil {
		return nil, err
	}
	var found []itemNumber
	for _, m := range mentions {
		var counts bool
		if m.report == (ledger.EventID{}) {
			counts = slices.ContainsFunc(current, func(c rules.OutsideID) bool { return sameNumber(c, m.OutsideID) })
		} else if counts, err = s.reportCounts(m.report, m.byLaboratory); err != nil {
			return nil, err
		}
		if counts {
			found = append(found, m.itemNumber)
		}
	}
	// An undo restores numbers without naming them, and undone numbers may have crowded out their mentions.
	for _, id := range current {
		if item.Revisions != nil && firstUse(found, id) == ledger.NoLink {
			found = append(found, itemNumber{id, item.LastIndex})
		}
	}
	return found, nil
}

func idsGiven(event *ledger.Event, item ledger.ItemID) []*custodyv1.OutsideId {
	switch body := event.Body.(type) {
	case *custodyv1.ItemRegister:
		return body.OutsideIds
	case *custodyv1.Amend:
		if event.Items[0].Item == item { // and not a piece around the amended item
			return body.Goods.GetOutsideIds()
		}
	case *custodyv1.Correct:
		return body.OutsideIds
	case *custodyv1.Transform:
		if at := slices.Index(event.Outputs(), item); at >= 0 {
			return body.Outputs[at].OutsideIds
		}
	}
	return nil
}

// reportCounts reports whether a filed report stands, and comes from an owner or from a laboratory that had the
// item. Anybody can file one, so a rival could otherwise attach a stolen number to honest goods.
func (s *Snapshot) reportCounts(event ledger.EventID, byLaboratory bool) (bool, error) {
	report, ok := s.Attestation(event)
	if !ok || report.Withdrawn {
		return false, s.Err()
	}
	for id := report.Item; ; {
		item, ok := s.Item(id)
		if !ok {
			return false, s.Err()
		}
		had, err := s.Had(report.Party, id)
		if err != nil || had.Owned > report.Index || byLaboratory && had.Held > 0 {
			return err == nil, err
		}
		if !item.Set() {
			buyer := item.Owner().Outside
			sold := buyer != nil && buyer.ReleasedBy == report.Party
			return sold || owns(report.Party, item) || byLaboratory && item.Custody.Is(report.Party), nil
		}
		id = item.Within
	}
}

// withParts returns an item and everything that is set in it. A failed read is left in Err.
func (s *Snapshot) withParts(item rules.Item) []rules.Item {
	all := []rules.Item{item}
	for i := 0; i < len(all); i++ {
		matter, _ := s.Matter(all[i].ID)
		for _, id := range matter.Children {
			if part, ok := s.Item(id); ok && part.Within == all[i].ID {
				all = append(all, part)
			}
		}
	}
	return all
}

// firstUse returns the index of the entry that first gave a number, or ledger.NoLink, which is above all others.
func firstUse(numbers []itemNumber, id rules.OutsideID) uint64 {
	for _, n := range numbers {
		if sameNumber(n.OutsideID, id) {
			return n.since
		}
	}
	return ledger.NoLink
}

// NumberClaims is like OutsideClaims, but treats a report and an inscription as one kind of id.
// The limit applies to each kind.
func (s *Snapshot) NumberClaims(id rules.OutsideID, limit int) ([]ledger.ItemID, error) {
	var items []ledger.ItemID
	for _, id.Kind = range vocabulary.EquivalentKinds(id.Kind) {
		found, err := s.OutsideClaims(id, ledger.ItemID{}, limit)
		if err != nil {
			return nil, err
		}
		for _, item := range found {
			if !slices.Contains(items, item) {
				items = append(items, item)
			}
		}
	}
	return items, nil
}

// SharingNumbers returns live items that claim a number of an item or of what is set in it, those included.
// The limit is that of NumberClaims.
func (s *Snapshot) SharingNumbers(item rules.Item, limit int) ([]ledger.ItemID, error) {
	var items []ledger.ItemID
	for _, part := range s.withParts(item) {
		numbers, err := s.numbers(part)
		if err != nil {
			return nil, err
		}
		for _, n := range numbers {
			n.Issuer = strings.Join(nameWords(n.Issuer), "")
			if vocabulary.CheckOutsideID(n.Kind, n.Issuer, n.Number) != nil {
				continue
			}
			found, err := s.NumberClaims(n.OutsideID, limit)
			if err != nil {
				return nil, err
			}
			items = append(items, found...)
		}
	}
	return items, s.Err()
}

// ClaimedFirst reports whether an item, or something set in it, is contested, and by later claims only.
func (s *Snapshot) ClaimedFirst(item rules.Item) (bool, error) {
	contested := false
	for _, part := range s.withParts(item) {
		for _, id := range s.Claims(part.ID) {
			if !s.MayBeShared(id) {
				continue
			}
			claims, err := s.OutsideClaims(id, ledger.ItemID{}, PageMax)
			if err != nil {
				return false, err
			}
			if len(claims) < 2 {
				continue
			}
			if first, err := s.firstClaim(id, claims); err != nil || first != part.ID {
				return false, err
			}
			contested = true
		}
	}
	return contested, s.Err()
}

func (s *Snapshot) firstClaim(id rules.OutsideID, claims []ledger.ItemID) (first ledger.ItemID, err error) {
	earliest := uint64(ledger.NoLink)
	for _, claim := range claims {
		item, ok := s.Item(claim)
		if !ok || item.Registered > earliest {
			continue
		}
		numbers, err := s.numbers(item)
		if err != nil {
			return first, err
		}
		if since := firstUse(numbers, id); since < earliest {
			first = claim
			earliest = since
		}
	}
	return first, nil
}
