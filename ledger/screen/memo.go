package screen

import (
	"reflect"
	"slices"
	"sync"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A screener keeps up to memoVariantsMax judgments for each of memoMax keys.
const (
	memoMax         = 1 << 11
	memoVariantsMax = 4
)

// ForMany returns a screener whose Summary judges equal materials once. The summaries must not change while it is in use.
func (s *Screener) ForMany() *Screener {
	with := *s
	with.memo = &memo{known: map[memoKey][]*judgment{}}
	return &with
}

type memo struct {
	mu    sync.Mutex
	known map[memoKey][]*judgment
}

// memoKey only spreads the judgments. All facts are compared.
type memoKey struct {
	material          custodyv1.Material
	metal             custodyv1.Metal
	species, supplier string
	country           string // the first of the origin
	stone             Range
}

// judgment is what the rules and lists say of one component, as it is and as a loose stone.
type judgment struct {
	facts          *Facts
	placedLoose    bool
	verdict, loose Verdict
	reasons        []Reason
	ruled, covered bool
}

// judgment takes the facts over.
func (s *Screener) judgment(f *Facts, placedLoose bool) judgment {
	if s.memo == nil || !f.anonymous { // entries make the facts of each item differ
		return *s.judgeAnew(f, placedLoose)
	}
	f.Stone = s.sizeClass(f.Stone)
	key := memoKey{material: f.Material, metal: f.Metal, species: f.Species, stone: f.Stone}
	if len(f.Suppliers) > 0 {
		key.supplier = f.Suppliers[0]
	}
	if len(f.Countries) > 0 {
		key.country = f.Countries[0]
	}
	s.memo.mu.Lock()
	defer s.memo.mu.Unlock()
	variants := s.memo.known[key]
	at := slices.IndexFunc(variants, func(j *judgment) bool { return j.placedLoose == placedLoose && reflect.DeepEqual(j.facts, f) })
	if at < 0 {
		if len(s.memo.known) == memoMax {
			clear(s.memo.known)
		}
		at, variants = 0, slices.Insert(variants[:min(len(variants), memoVariantsMax-1)], 0, s.judgeAnew(f, placedLoose))
		s.memo.known[key] = variants
	}
	own := *variants[at]
	own.reasons = slices.Clone(own.reasons)
	return own
}

// sizeClass returns one size for all stones that the rules treat alike: the highest limit of a rule that they reach.
// A range that spans a limit stays as it is, since a reason then quotes it.
func (s *Screener) sizeClass(stone Range) Range {
	var reached uint64
	for i := range s.policy.Rules {
		limit := s.policy.Rules[i].SizeFrom
		if (stone.Low >= limit) != (stone.High >= limit) {
			return stone
		}
		if stone.Low >= limit {
			reached = max(reached, limit)
		}
	}
	return Range{reached, reached}
}

func (s *Screener) judgeAnew(f *Facts, placedLoose bool) *judgment {
	j := &judgment{facts: f, placedLoose: placedLoose, ruled: s.rulesCover(f)}
	j.verdict, j.reasons = s.Judge(f)
	loose, looseReasons := s.judgeLoose(*f, placedLoose, j.verdict)
	j.loose, j.reasons, j.covered = loose, append(j.reasons, looseReasons...), j.ruled || s.Covers(f)
	return j
}
