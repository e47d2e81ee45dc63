package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// sentencesMax bounds the sentences of a kind; how many more there are is said.
const sentencesMax = 40

// unknown says in plain words what is not known.
func (b *builder) unknown(parts []summary.Part, begins []Begin) []string {
	var list sentences
	var together []string // in words, one sentence has all of which nothing is known
	for _, part := range parts {
		what := func(micrograms uint64, metal custodyv1.Metal) string {
			name := telling.Goods(part.Matter)
			if metal != 0 {
				name = vocabulary.Word(metal)
			}
			if micrograms == 0 {
				return name + " (" + telling.WeightUnknown + ")"
			}
			return fmt.Sprintf("%s of %s", b.sum(micrograms, false, part.Matter.Material), name)
		}
		if part.Unlisted {
			list.add("The list of parts is incomplete: what else the piece has, and where that came from, is unknown.")
			continue
		}
		if part.Matter.NatureUnknown() {
			list.add("%s: whether it is natural is unknown.", what(part.Matter.Mass, 0))
		}
		if len(part.Origins) == 0 {
			list.add("%s: nobody declared where it came from.", what(part.Matter.Mass, 0))
		}
		for _, c := range part.Origins {
			goods, countries := what(c.Micrograms, c.Metal), strings.Fields(c.Countries)
			switch {
			case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN && len(countries) > 0:
				list.add("%s: where all of it came from is unknown; of some of it, it is said to be %s.", goods, b.names.Countries(c.Countries, "or"))
			case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN && b.names.InWords && len(together) < sentencesMax:
				together = append(together, goods)
			case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN:
				list.add("%s: where it came from is unknown.", goods)
			case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_RECYCLED:
				list.add("%s is called recycled (%s): where it first came from is unknown, and no ledger can see whether it is recycled.", goods, telling.Level(c.Level))
			case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED:
				list.add("%s was there before origins were recorded: where it came from is unknown.", goods)
			case len(countries) > 1:
				list.add("%s may all be from %s: the record does not say which.", goods, b.names.Countries(c.Countries, "or from"))
			}
			if c.Level == custodyv1.Evidence_EVIDENCE_STATED && !b.names.InWords { // a page has a column for that
				if c.Recorded != nil {
					list.add("%s: its origin was unknown when it was recorded, and is stated by a later document.", goods)
				} else if c.Word.Basis > provenance.BasisSeller {
					list.add("%s: its origin is stated only; the documents on it do no more than state it.", goods)
				} else if len(c.Papers) > 0 {
					list.add("%s: its origin is stated only; documents are the seller's own, or support only a part of what it was joined from.", goods)
				} else {
					list.add("%s: its origin is stated only; no valid document supports it.", goods)
				}
			}
			if c.Disputed {
				list.add("%s: its origin is disputed.", goods)
			}
		}
	}
	if len(together) > 0 {
		list.add("%s: where it came from is unknown.", telling.List(together, "and"))
	}
	elsewhere := map[string]int{}
	for _, begin := range begins {
		elsewhere[begin.Acquired]++
		if begin.EarlierItem != "" {
			list.add("%s says that this trade-in was once sold as item %s. Nobody checked that, and who had it in between is not known.", begin.Party, begin.EarlierItem)
		}
	}
	for _, how := range slices.Sorted(maps.Keys(elsewhere)) {
		if how != vocabulary.Word(custodyv1.Acquisition_ACQUISITION_PRODUCED) {
			list.add("The record of %s begins with how the registrant got it: %s. Who had it before is not recorded.", telling.Count(elsewhere[how], "item"), how)
		}
	}
	return list.list()
}

// sentences collects sentences, each once.
type sentences struct {
	seen map[string]int
	text []string
}

func (s *sentences) add(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if s.seen == nil {
		s.seen = map[string]int{}
	}
	if s.seen[text]++; s.seen[text] == 1 {
		s.text = append(s.text, text)
	}
}

func (s *sentences) list() []string {
	var list []string
	for n, text := range s.text {
		if n == sentencesMax {
			return append(list, fmt.Sprintf("And %d more that read alike; each component says it itself.", len(s.text)-n))
		}
		if times := s.seen[text]; times > 1 {
			text = fmt.Sprintf("%s (%d times)", text, times)
		}
		list = append(list, text)
	}
	return list
}

// notShown says what no report can show, or this one does not.
func notShown(stated, proven bool, open int) []string {
	list := []string{
		"Whether the object that somebody has in hand is the one that the ledger is about.",
		"Whether what was registered was true: the ledger shows who said it, when, and with which documents.",
		"The contents of documents: they are named by their hashes.",
	}
	if !stated {
		list = append(list, "Whether something happened since the last entry: nothing here states it.")
	}
	if open > 0 {
		list = append(list, fmt.Sprintf("What was said of %s upstream since it was last worked on, such as a document taken back: the bundle does not have it.", telling.Count(open, "item")))
	}
	if !proven {
		list = append(list, "Proof: this report was made without a bundle.")
	} else {
		list = append(list, "Proof of its own: the bundle proves it. Verify that with 'custody verify', and compare its SHA-256.")
	}
	return list
}
