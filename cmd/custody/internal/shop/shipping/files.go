package shipping

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// kindOf returns what the ledger has a file as, or "". copied is its kind in the entries that the business has read;
// the keyed hashes of the goods' summary cover the others. As in keepDocumentKind, a kind that names businesses wins.
func kindOf(sum, copied string, item ledger.ItemID, goods *records.Summary) string {
	hash, err := hex.DecodeString(sum)
	if err != nil || goods == nil {
		return copied
	}
	kind := copied
	keyed := summary.FileHash(item, hash)
	for _, part := range goods.Parts {
		for _, f := range part.Files {
			if bytes.Equal(f.Hash, keyed) && (kind == "" || book.IsLaboratoryReport(kind)) {
				kind = words.Of(f.Kind)
			}
		}
	}
	return kind
}

// listContents adds documents to the manifest's lines of offers, and returns
// for each plan the documents that could go. ticks is as in ShipmentRequest.
func (s *Service) listContents(ctx context.Context, plans []*planning.Plan, ticks map[string]bool) ([][]ShipmentFile, error) {
	var items []ledger.ItemID
	for _, p := range plans {
		items = append(items, p.Record().Items()...)
	}
	kept, err := s.book.FilesByItem(items)
	if err != nil {
		return nil, err
	}
	var kinds map[string]string
	var confidentialFrom uint64
	var ofLot func(ledger.ItemID, book.KeptFile) bool
	if len(kept) > 0 {
		var errs [3]error
		kinds, errs[0] = book.DocumentKind.All(s.book)
		confidentialFrom, errs[1] = s.core.Client.Confidential(ctx)
		ofLot, errs[2] = s.describesLot(items)
		if err := cmp.Or(errs[:]...); err != nil {
			return nil, err
		}
	}
	unknown, files := maps.Clone(ticks), make([][]ShipmentFile, len(plans))
	for i, p := range plans {
		offer := p.Body().(*custodyv1.Offer)
		returns := offer.Mode == custodyv1.Mode_MODE_RETURN
		for _, item := range p.Record().Items() {
			for _, f := range kept[item] {
				if slices.ContainsFunc(files[i], func(other ShipmentFile) bool { return other.SHA256 == f.SHA256 }) {
					continue
				}
				delete(unknown, f.SHA256)
				fits := f.Bytes <= fileBytesMax && len(listingOf(p).Files) < lineFilesMax
				kind := kindOf(f.SHA256, kinds[f.SHA256], p.Item, p.Goods.RawSummary())
				goes, ticked := ticks[f.SHA256]
				if goes && !fits {
					return nil, fault.New(fault.Invalid, "documents", "%s cannot go with %s: a line takes %d documents of up to %d MiB; send this document by e-mail instead",
						f.Name, p.Goods.Label, lineFilesMax, fileBytesMax>>20)
				}
				if !ticked {
					goes = fits && !returns && book.IsLaboratoryReport(kind)
				}
				name := f.Name
				if confidentialFrom != 0 {
					goes = goes && (ticked || offer.Part == nil && !ofLot(item, f))
					name = neutralName(f, kind)
				}
				if files[i] = append(files[i], ShipmentFile{f.SHA256, f.Name, kind, goes}); goes {
					listingOf(p).Files = append(listingOf(p).Files, manifestFile{f.SHA256, name})
				}
			}
		}
	}
	for sum := range unknown {
		if ticks[sum] {
			return nil, fault.New(fault.Invalid, "documents", "the document %.8s belongs to none of these goods; leave it out", sum)
		}
	}
	return files, nil
}

// listDescriptions opens the sealed descriptions of goods for their receiver. PlanOffer does not: its
// sender discloses a description by hand.
func (s *Service) listDescriptions(ctx context.Context, plans []*planning.Plan) error {
	sealed, err := book.Sealed.All(s.book)
	if err != nil || len(sealed) == 0 {
		return err
	}
	confidentialFrom, modeErr := s.core.Client.Confidential(ctx)
	opened, err := s.book.OpeningsOf(fieldDescription)
	if err := cmp.Or(modeErr, err); err != nil {
		return err
	}
	return meter.Each(ctx, "Preparing the lines", len(plans), func(ctx context.Context, i int) error {
		p := plans[i]
		if mode := p.Body().(*custodyv1.Offer).Mode; sealed[p.Item.String()] == "" || !isPriced(mode) {
			return nil
		}
		if confidentialFrom != 0 {
			listingOf(p).Described = statedDescription(p)
			return nil
		}
		passedOn := &manifestOpening{}
		if found, err := openingNote.Read(s.book, p.Item, passedOn); found || err != nil {
			listingOf(p).Sealed = passedOn
			return err
		}
		o, ok := opened[p.Item]
		if !ok {
			return nil
		}
		for entry, err := range s.core.Client.History(ctx, p.Item, client.Linearizable) {
			if err == nil && entry.Event.ID == o.Event {
				listingOf(p).Sealed = &manifestOpening{Field: o.Field, Salt: o.Salt[:], Value: o.Value, Event: &entry.Event.Signed}
			}
			break // the registration comes first
		}
		return ctx.Err()
	})
}
