package declaration

import (
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// History checks that bundles have the entries behind the summaries of a declaration.
type History struct {
	missing map[ledger.ItemID]*signed.Summary
}

// History returns a check that has seen no bundle.
func (p *Proof) History() *History {
	h := &History{missing: map[ledger.ItemID]*signed.Summary{}}
	for _, s := range p.Summaries() {
		h.missing[s.Item] = s
	}
	return h
}

// Covers reports whether a bundle had the entries of a declared item.
func (h *History) Covers(item *Item) bool { return h.missing[item.id] == nil }

// Add compares a verified bundle with the summaries of its subjects.
func (h *History) Add(proved *bundle.Report) (err error) {
	graphs := map[reading]*provenance.Graph{}
	for _, subject := range proved.Items {
		s, head := h.missing[subject.ID], proved.Checkpoint
		if s == nil {
			continue
		}
		if s.Ledger != proved.Ledger || head.Size < s.Size || head.Size == s.Size && head.Root != s.Root {
			return errors.New("it is older than the declaration, or of another ledger")
		}
		as := reading{s.Size, provenance.Edition(s.Version)}
		if graphs[as] == nil {
			if graphs[as], err = as.graphOf(proved); err != nil {
				return err
			}
		}
		item, err := graphs[as].AsOf(s.Item, s.CutOff, s.Portion)
		if err != nil {
			return err
		}
		if got, want := recordedFacts(summary.Of(item)), recordedFacts(s.WithBody().Body); got != want {
			return &MismatchError{s.Item, got, want}
		}
		delete(h.missing, s.Item)
	}
	return nil
}

// MismatchError says that the entries of an item contradict its signed summary.
type MismatchError struct {
	Item             ledger.ItemID
	Entries, Summary string // the facts of each
}

func (e *MismatchError) Error() string {
	return fmt.Sprintf("the entries of item %s give %.300q, but its summary has %.300q", e.Item, e.Entries, e.Summary)
}

// reading says how the nodes read the ledger for a summary.
type reading struct {
	size    uint64
	edition provenance.Edition
}

// graphOf returns the graph of a bundle's entries below the size.
func (r reading) graphOf(proved *bundle.Report) (*provenance.Graph, error) {
	then := *proved
	then.Applied = slices.DeleteFunc(slices.Clone(then.Applied), func(a bundle.Applied) bool { return a.Index >= r.size })
	then.Items = slices.DeleteFunc(slices.Clone(then.Items), func(i bundle.Item) bool { return i.Registered >= r.size })
	return r.edition.OfBundle(&then, nil)
}

// recordedFacts returns what follows from an item's own history. The rest of a summary may depend on any entry.
func recordedFacts(s *summary.Summary) string {
	facts := []any{s.Matter.Mass, s.Matter.Count, s.Owner}
	for _, p := range s.Parts {
		facts = append(facts, materialCode(p.Matter), p.Matter.Mass, p.Matter.Count)
		for _, c := range p.Components() {
			facts = append(facts, c.Micrograms, codeOf(c.Kind), c.Countries)
		}
		var owners []string // a set, since a later document can keep equal chains apart
		for _, chain := range p.Chains {
			for _, o := range slices.Concat(chain.Pooled, chain.Owners) {
				owners = append(owners, o.Role+"/"+o.Country)
			}
		}
		slices.Sort(owners)
		facts = append(facts, slices.Compact(owners))
	}
	return fmt.Sprint(facts)
}
