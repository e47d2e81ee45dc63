package telling

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Names says what a reader calls parties and countries. The zero value writes ids and
// codes, which programs can match.
type Names struct {
	Parties map[ledger.PartyID]string // the reader's own; the ledger has no names
	Graph   *provenance.Graph         // knows associations and roles; may be nil
	// InWords writes countries and months by name, and a party without a name by its role and country.
	InWords bool

	harvested, namedGrown bool
}

// For returns the names for goods of a material, so that pearls are harvested and not mined.
func (n Names) For(material custodyv1.Material) Names {
	n.harvested = material == custodyv1.Material_MATERIAL_PEARL
	return n
}

func (n Names) originKindName(kind custodyv1.OriginKind) string {
	if n.harvested && (kind == custodyv1.OriginKind_ORIGIN_KIND_MINED || kind == custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT) {
		return "harvested"
	}
	if kind == custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN && !n.namedGrown {
		kind = custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
	}
	return vocabulary.Word(kind)
}

// Party writes who it is.
func (n Names) Party(id ledger.PartyID) string {
	if n.Graph == nil || n.Parties[id] != "" {
		return cmp.Or(n.Parties[id], id.String())
	}
	if p, ok := n.Graph.Parties[id]; ok && n.InWords && !p.Association {
		if a := p.Accreditation; a != nil && a.Revoked == 0 {
			return a.Name
		}
		// The start of the id keeps two dealers of one country apart.
		return fmt.Sprintf("%s in %s (%.4s)", vocabulary.WithArticle(cmp.Or(Declared(p.Role), "member")), inSentence(p.Country), id)
	}
	return cmp.Or(n.Graph.Associations[id], id.String())
}

// Holder writes who has or owns something, on the ledger or outside.
func (n Names) Holder(h rules.Holder) string {
	if h.Outside == nil {
		return n.Party(h.Party)
	}
	if n.InWords && h.Outside.Reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
		return "a private customer in " + inSentence(h.Outside.Country)
	}
	return fmt.Sprintf("somebody outside the ledger, in %s (%s)", n.Countries(h.Outside.Country, ""), vocabulary.Word(h.Outside.Reason))
}

// Date writes a day within a sentence.
func (n Names) Date(ms uint64) string {
	if n.InWords {
		return Day(ms)
	}
	return Date(ms)
}

// Countries lists codes that stand with spaces between them, as in an origin.
func (n Names) Countries(codes, conjunction string) string {
	list := strings.Fields(codes)
	for i, code := range list {
		if n.InWords {
			list[i] = inSentence(code)
		}
	}
	return List(list, conjunction)
}

// Level is the word for how well a claim is shown.
func Level(e custodyv1.Evidence) string { return cmp.Or(Declared(e), "unknown") }

var takesArticle = regexp.MustCompile(`^United |^Netherlands|^Philippines|Republic$|Islands$`)

// inSentence is Country with the article that some take: the United States.
func inSentence(code string) string {
	if known, ok := namesInSentence.Load(code); ok {
		return known.(string)
	}
	name := Country(code)
	if takesArticle.MatchString(name) {
		name = "the " + name
	}
	if ledger.IsCountry(code) { // other text could fill the cache
		namesInSentence.Store(strings.Clone(code), name)
	}
	return name
}

// namesInSentence caches the results of inSentence, by code.
var namesInSentence sync.Map
