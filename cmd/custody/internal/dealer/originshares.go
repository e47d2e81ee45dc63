package dealer

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// sharesBatch is one bundle. They are fetched one after the other, so that the shop's work is not slowed down.
	sharesBatch = 100
	// An item's origin can change without an entry on it, as when an issuer loses its accreditation. So its record is
	// fetched again after sharesAge, plus sharesAgePerItem for each item in stock.
	sharesAge        = 10 * time.Minute
	sharesAgePerItem = time.Second
)

// OriginShares says how much of each material that the business owns has a known origin. It has the weights of
// a declaration of the whole stock.
type OriginShares struct {
	Materials  []*MaterialShares // by name
	Items      int
	Incomplete int       // items whose list of parts is incomplete; nothing is known of the rest
	Omitted    int       // items whose records nodes refuse; they are in no sum
	Checked    time.Time // when the oldest of the records was fetched
}

// MaterialShares divides one material by how well its origin is known.
type MaterialShares struct {
	Material string
	Shares   [declaration.KnowledgeCount]OriginShare
	ToAsk    int // items about whose unknown origin a supplier can be asked

	unit    custodyv1.Material
	unknown map[materialID]bool
}

// OriginShare is a sum of weights. Parts that nobody weighed are counted, and are in no sum.
type OriginShare struct {
	Micrograms uint64
	Unweighed  int
}

// Total adds up the shares.
func (m *MaterialShares) Total() (total OriginShare) {
	for _, s := range m.Shares {
		total.Micrograms = provenance.Sum(total.Micrograms, s.Micrograms)
		total.Unweighed += s.Unweighed
	}
	return total
}

// Weight writes a mass in the material's unit.
func (m *MaterialShares) Weight(micrograms uint64) string {
	return format.RoundWeights(telling.Weight(micrograms, m.unit))
}

// sharesCache keeps each item's shares until the item changes.
type sharesCache struct {
	mu    sync.Mutex // held while records are fetched
	items map[ledger.ItemID]itemShares
}

type itemShares struct {
	entry      uint64
	advisories string
	fetched    time.Time
	shares     []declaration.Share
	omitted    bool
}

// OriginShares verifies the records of the business's own goods, as far as they are new or have changed since the
// last call, and adds up their materials. The caller syncs first.
func (s *Service) OriginShares(ctx context.Context) (*OriginShares, error) {
	return s.originShares(ctx, true)
}

func (m *MaterialShares) gapsAmong(materials []*Material) (gaps []*Material) {
	for _, candidate := range materials {
		if m.unknown[candidate.id()] && candidate.isGap() {
			gaps = append(gaps, candidate)
		}
	}
	return gaps
}

// GapsIn is Gaps for one material, named as in OriginShares; "" stands for all. It asks a node only about goods that
// OriginShares has not seen.
func (s *Service) GapsIn(ctx context.Context, supplier, material string) ([]*SupplierGaps, error) {
	if material == "" {
		return s.Gaps(supplier)
	}
	shares, err := s.originShares(ctx, false)
	if err != nil {
		return nil, err
	}
	materials, supplier, err := s.materialsFrom(supplier)
	at := slices.IndexFunc(shares.Materials, func(m *MaterialShares) bool { return m.Material == material })
	if at < 0 || err != nil {
		return nil, err
	}
	return s.groupGaps(shares.Materials[at].gapsAmong(materials), supplier)
}

func (s *Service) originShares(ctx context.Context, expire bool) (*OriginShares, error) {
	s.shares.mu.Lock()
	defer s.shares.mu.Unlock()
	lines, err := s.matching(Query{})
	if err != nil {
		return nil, err
	}
	oldest := s.Now().Add(-sharesAge - time.Duration(len(lines))*sharesAgePerItem)
	items := map[ledger.ItemID]itemShares{}
	var stale []ledger.ItemID
	for _, l := range lines {
		if l.Place != book.Shelf && !s.owns(l.View) {
			continue
		}
		advisories, err := json.Marshal(l.Advisories)
		if err != nil {
			return nil, err
		}
		known := s.shares.items[l.ID]
		if known.fetched.IsZero() || known.entry != l.Entry || known.advisories != string(advisories) || expire && known.fetched.Before(oldest) {
			known = itemShares{entry: l.Entry, advisories: string(advisories)}
			stale = append(stale, l.ID)
		}
		items[l.ID] = known
	}
	s.shares.items = items
	if err := s.fetchShares(ctx, stale); err != nil {
		return nil, err
	}
	return sumShares(items), nil
}

// fetchShares completes entries of the cache. What it has fetched before an error is kept.
func (s *Service) fetchShares(ctx context.Context, ids []ledger.ItemID) error {
	step := meter.Begin(ctx, "Checking the records of the goods", len(ids))
	defer step.End()
	for chunk := range slices.Chunk(ids, sharesBatch) {
		batches, omitted, err := s.fetchDeclared(ctx, chunk)
		if err != nil {
			return err
		}
		shares := map[ledger.ItemID][]declaration.Share{}
		for _, b := range batches {
			maps.Copy(shares, b.Shares())
		}
		for _, id := range chunk {
			item := s.shares.items[id]
			item.shares, item.fetched = shares[id], s.Now()
			item.omitted = slices.ContainsFunc(omitted, func(o proof.Omission) bool { return o.Item == id })
			s.shares.items[id] = item
		}
		step.Add(len(chunk))
	}
	return nil
}

func sumShares(items map[ledger.ItemID]itemShares) *OriginShares {
	result := &OriginShares{Items: len(items)}
	byName := map[string]*MaterialShares{}
	for _, item := range items {
		if result.Checked.IsZero() || item.fetched.Before(result.Checked) {
			result.Checked = item.fetched
		}
		if slices.ContainsFunc(item.shares, func(s declaration.Share) bool { return s.Material == "" }) {
			result.Incomplete++
		}
		if item.omitted {
			result.Omitted++
		}
		var asked []string
		for _, share := range item.shares {
			if share.Material == "" {
				continue
			}
			if byName[share.Material] == nil {
				byName[share.Material] = &MaterialShares{Material: share.Material, unit: share.Unit, unknown: map[materialID]bool{}}
			}
			byName[share.Material].add(share)
			if share.ToAsk && !slices.Contains(asked, share.Material) {
				asked = append(asked, share.Material)
				byName[share.Material].ToAsk++
			}
		}
	}
	result.Materials = slices.SortedFunc(maps.Values(byName), func(a, b *MaterialShares) int {
		return cmp.Compare(strings.ToLower(a.Material), strings.ToLower(b.Material))
	})
	return result
}

func (m *MaterialShares) add(share declaration.Share) {
	sum := &m.Shares[share.Knowledge]
	sum.Micrograms = provenance.Sum(sum.Micrograms, share.Micrograms)
	if share.Micrograms == 0 {
		sum.Unweighed++
	}
	if share.ToAsk {
		m.unknown[materialID{share.Of, uint32(share.Line)}] = true
	}
}
