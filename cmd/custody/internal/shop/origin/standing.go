package origin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
)

// StandingAnswer is what a supplier says of a material in its later deliveries. The book stores it as JSON.
type StandingAnswer struct {
	Supplier string         `json:"supplier"`
	Material string         `json:"material"`
	Origin   inquiry.Origin `json:"origin"`
	File     string         `json:"file_sha256"`
	Day      string         `json:"date"`
	Size     uint64         `json:"ledger_size"` // when it was given
}

func (a StandingAnswer) String() string { return a.Material + ": " + a.Origin.Of(a.Material) }

func (s *Suppliers) newStanding(supplier string, f book.File) StandingAnswer {
	return StandingAnswer{Supplier: supplier, File: f.SHA256(), Day: format.ISODay(s.core.Now()), Size: s.core.Synced()}
}

func (a StandingAnswer) usable() bool {
	if a.Origin.IsGrown() {
		return len(a.Origin.Countries) > 0 && strings.HasPrefix(a.Material, inquiry.LabGrown)
	}
	return a.Origin.Kind != 0
}

// covers reports whether a gap is of a later delivery, of which the supplier has said nothing else.
func (a StandingAnswer) covers(m *Material) bool {
	return m.gap && m.Said == "" && a.precedes(m.Day, m.registered)
}

// precedes reports whether the answer is older than a delivery. The date decides, or without one the order of the
// ledger. On the day itself both must hold.
func (a StandingAnswer) precedes(day string, entry uint64) bool {
	return day > a.Day || (day == "" || day == a.Day) && entry >= a.Size
}

func (a StandingAnswer) isAfter(other StandingAnswer) bool {
	return cmp.Or(strings.Compare(a.Day, other.Day), cmp.Compare(a.Size, other.Size)) > 0
}

// standingAnswers are keyed by standingKey.
type standingAnswers map[string]StandingAnswer

func standingKey(supplier, material string) string { return book.SupplierID(supplier) + " " + material }

func (s *Purchases) standingAnswers() (standingAnswers, error) {
	all, err := StandingAnswerNote.All(s.book)
	return standingAnswers(all), err
}

// StandingAnswers lists all standing answers, by supplier and material.
func (s *Suppliers) StandingAnswers() ([]StandingAnswer, error) {
	all, err := s.purchases.standingAnswers()
	return slices.SortedFunc(maps.Values(all), func(a, b StandingAnswer) int {
		return cmp.Or(strings.Compare(a.Supplier, b.Supplier), strings.Compare(a.Material, b.Material))
	}), err
}

// Proposals returns the suppliers whose standing answers would close gaps. It asks no node.
func (s *Suppliers) Proposals() ([]*SupplierGaps, error) {
	if standing, err := s.purchases.standingAnswers(); len(standing) == 0 { // the usual case needs no look at the goods
		return nil, err
	}
	all, err := s.CountGaps("", "")
	return slices.DeleteFunc(all, func(g *SupplierGaps) bool { return g.Proposed() == 0 }), err
}

// PlanStanding applies a supplier's standing answers to its later deliveries. Call Sync first.
func (s *Suppliers) PlanStanding(ctx context.Context, supplier string) (*Answer, error) {
	materials, supplier, err := s.materialsToAnswer(supplier)
	if err != nil {
		return nil, err
	}
	standing, err := s.purchases.standingAnswers()
	if err != nil {
		return nil, err
	}
	materials = slices.DeleteFunc(materials, (*Material).isResold)
	gone := slices.DeleteFunc(slices.Clone(materials), func(m *Material) bool {
		answer, ok := standing[standingKey(supplier, m.Name)]
		return !m.Gone || !ok || !answer.covers(m)
	})
	if err := s.loadParts(ctx, gone); err != nil { // only the ledger knows whether those are still gaps
		return nil, err
	}
	a, err := s.beginAnswer(supplier)
	if err != nil {
		return nil, err
	}
	a.old = true
	sums := map[string][sha256.Size]byte{}
	for _, m := range materials {
		answer, ok := standing[standingKey(supplier, m.Name)]
		if !ok || !answer.covers(m) {
			continue
		}
		if _, read := sums[answer.File]; !read {
			f, err := s.book.File(answer.File)
			if err != nil || f.Name == "" {
				return nil, cmp.Or[error](err, fault.New(NoStandingAnswer, "", "the file of the standing answer on %s was deleted", m.Name))
			}
			sums[answer.File] = sha256.Sum256(f.Data)
			a.files = append(a.files, f)
		}
		a.statements = append(a.statements, &Statement{
			id: m.id(), name: m.Name, stock: m.Stock, origin: answer.Origin, file: sums[answer.File],
		})
	}
	if len(a.statements) == 0 {
		return nil, fault.New(NoStandingAnswer, "", "no standing answer of %s covers a later purchase of unknown origin", supplier)
	}
	return a, a.compare(ctx, s, materials)
}

// EndStanding deletes a supplier's standing answer on a material, or on all, and returns what it deleted.
// Origins that were recorded by it stay.
func (s *Suppliers) EndStanding(supplier, material string) (ended []StandingAnswer, err error) {
	purchases, _, purchasesErr := s.purchases.purchasesFrom(beginsLike(supplier))
	all, err := s.StandingAnswers()
	if err := cmp.Or(purchasesErr, err); err != nil {
		return nil, err
	}
	if found, err := findSupplier(supplier, purchases); err == nil {
		supplier = found
	}
	ended = slices.DeleteFunc(all, func(a StandingAnswer) bool {
		return !equalNames(a.Supplier, supplier) || material != "" && !equalNames(a.Material, material)
	})
	if len(ended) == 0 {
		return nil, fault.New(NoStandingAnswer, "", "your book has no such standing answer of %.60q", supplier)
	}
	return ended, s.book.Update(func(tx *book.Tx) error {
		for _, a := range ended {
			StandingAnswerNote.Delete(tx, standingKey(a.Supplier, a.Material))
		}
		return nil
	})
}
