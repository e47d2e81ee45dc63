package dealer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ContraryFinding is the code of the warning that a document contradicts the record.
const ContraryFinding fault.Code = "contrary-finding"

// documentSubject is what the record says of the goods that a document is about. It is zero if the node does not show them.
type documentSubject struct {
	material   custodyv1.Material
	nature     custodyv1.Nature
	micrograms uint64
	treatments []string
	origin     []*custodyv1.OriginComponent // of a piece: that of all its parts
}

// subject returns the item, a part that is set in it, or a line of either. f may be nil.
func (f *fetched) subject(part ledger.ItemID, line uint32) documentSubject {
	if part != (ledger.ItemID{}) {
		f = f.find(part)
	}
	if f == nil || uint64(line) > uint64(len(f.Goods.Bill)) {
		return documentSubject{}
	}
	if line > 0 {
		l := f.Goods.Bill[line-1]
		return documentSubject{l.Material, l.Nature, l.Mass.GetMicrograms(), l.Treatments.GetCodes(), l.Origin}
	}
	return documentSubject{f.Goods.Material, f.Goods.Nature, f.Goods.Mass.GetMicrograms(), f.Goods.Treatments.GetCodes(), f.origins()}
}

func (f *fetched) find(id ledger.ItemID) *fetched {
	if f == nil || f.ID == id {
		return f
	}
	for _, part := range f.parts {
		if found := part.find(id); found != nil {
			return found
		}
	}
	return nil
}

func (f *fetched) origins() []*custodyv1.OriginComponent {
	all := slices.Clone(f.Goods.Origin)
	for _, line := range f.Goods.Bill {
		all = append(all, line.Origin...)
	}
	for _, part := range f.parts {
		all = append(all, part.origins()...)
	}
	return all
}

// checkFinding warns of a document that contradicts the record. If the rules in force refuse it for that,
// it returns their refusal, with the vote that is needed.
func (s *Service) checkFinding(ctx context.Context, p *Plan, subject documentSubject, body *custodyv1.Attest) error {
	source := subject.otherSource(body)
	found := words.Join("; ", source, subject.otherKind(body), subject.otherRefiner(body), subject.otherMatter(body))
	if found == "" || body.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE || p.Obstacle != nil {
		return nil
	}
	err := s.needRules(ctx, ledger.RulesVersion3, "filing a document that contradicts the record ("+source+")")
	switch {
	case err == nil:
		p.warn(Warning{Code: ContraryFinding, Message: "This contradicts the record: " + found +
			". The finding stays with the goods for good, and every later owner sees it."})
	case fault.CodeOf(err) != account.OldRules:
		return err
	case source != "":
		return &Refusal{&client.Refused{Reason: ledger.PaperMismatch, Field: "attest", Message: source}, fault.New(account.OldRules, "", "%w", err)}
	}
	return nil
}

// otherSource describes countries or a producer that the record does not have, if it names any.
func (s documentSubject) otherSource(body *custodyv1.Attest) string {
	var countries, producers []string
	for _, c := range s.origin {
		countries = append(countries, c.Countries...)
		if c.Producer != "" {
			producers = append(producers, c.Producer)
		}
	}
	isNew := func(code string) bool { return !slices.Contains(countries, code) }
	isExcluded := func(c *custodyv1.OriginComponent) bool {
		isNamed := func(code string) bool { return slices.Contains(body.Countries, code) }
		return len(c.Countries) > 0 && len(body.Countries) > 0 && !slices.ContainsFunc(c.Countries, isNamed)
	}
	isPiece := s.material == 0
	switch {
	case len(countries) > 0 && slices.ContainsFunc(body.Countries, isNew), !isPiece && slices.ContainsFunc(s.origin, isExcluded):
		return "the document says " + countryNames(body.Countries) + ", the record " + countryNames(countries)
	case !isPiece && body.Producer != "" && len(producers) > 0 && !slices.Contains(producers, body.Producer):
		return "the document names the producer " + body.Producer + ", the record " + producers[0]
	}
	return ""
}

func countryNames(codes []string) string {
	var names []string
	for _, code := range slices.Compact(slices.Sorted(slices.Values(codes))) {
		names = append(names, telling.Country(code))
	}
	return telling.List(names, "or")
}

// otherKind describes a kind of origin that the goods cannot have.
func (s documentSubject) otherKind(body *custodyv1.Attest) string {
	const mined, grown = custodyv1.OriginKind_ORIGIN_KIND_MINED, custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
	said := definiteKind(body.OriginKind)
	if body.OriginKind == 0 && len(body.Countries) > 0 {
		said = mined
	}
	fits := func(c *custodyv1.OriginComponent) bool {
		return definiteKind(c.Kind) == 0 || definiteKind(c.Kind) == said
	}
	isNatural := s.nature == custodyv1.Nature_NATURE_NATURAL
	recorded := ""
	switch {
	case said == 0 || len(s.origin) == 0:
	case !slices.ContainsFunc(s.origin, fits):
		recorded = words.InFull(s.origin[0].Kind)
	case said == grown && isNatural, said == mined && !isNatural && s.nature != custodyv1.Nature_NATURE_COMPOSITE:
		recorded = words.InFull(s.nature)
	}
	return words.After("the document says "+words.InFull(said)+", the record ", recorded)
}

// definiteKind returns zero for a kind that rules out no other, and treats by-products as mined.
func definiteKind(kind custodyv1.OriginKind) custodyv1.OriginKind {
	switch kind {
	case custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN, custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED:
		return 0
	case custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT:
		return custodyv1.OriginKind_ORIGIN_KIND_MINED
	}
	return kind
}

// otherRefiner describes a refiner that the record does not have, if it names any.
func (s documentSubject) otherRefiner(body *custodyv1.Attest) string {
	recorded := ""
	for _, c := range s.origin {
		if body.Refiner == "" || strings.EqualFold(c.Refiner, body.Refiner) {
			return ""
		}
		recorded = cmp.Or(recorded, c.Refiner)
	}
	return words.After("the document names the refiner "+body.Refiner+", the record ", recorded)
}

// otherMatter describes a nature or treatment that the record does not have.
func (s documentSubject) otherMatter(body *custodyv1.Attest) string {
	isNew := func(code string) bool { return !slices.Contains(s.treatments, code) }
	switch codes := body.Treatments.GetCodes(); {
	case body.FoundCount > 0:
		return fmt.Sprintf("%d found to be %s", body.FoundCount, words.InFull(body.FoundNature))
	case len(s.treatments) > 0 && slices.ContainsFunc(codes, isNew):
		return "the document says " + telling.TreatmentWords(codes) + ", the record " + telling.TreatmentWords(s.treatments)
	}
	return ""
}
