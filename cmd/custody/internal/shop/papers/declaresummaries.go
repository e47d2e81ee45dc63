package papers

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/client"
)

// DeclarationOutdated is the code of the error for goods that changed before their declaration was signed.
const DeclarationOutdated fault.Code = "declaration-outdated"

// summariesPerFile and summaryBytesPerFile keep a member of an archive well below signed.FileBytesMax.
const (
	summariesPerFile    = 1000
	summaryBytesPerFile = 16 << 20
)

// fetchSummarized fetches the signed summaries of the chosen goods. A declaration has no bundle, because a bundle
// names earlier owners. It fills in own.NotOwned and chosen.outdated.
func (s *Service) fetchSummarized(
	ctx context.Context, issuance *client.Issuance, chosen *selection, unrelated []ledger.ItemID, own *declaration.Declarant,
) ([]*declaration.Batch, []proof.Omission, error) {
	known := &views{core: s.core}
	goods, err := known.loadStanding(chosen.ids)
	if err != nil {
		return nil, nil, err
	}
	found := map[ledger.ItemID]*signed.Summary{}
	extractor := declaration.NewExtractor()
	var unfit []proof.Omission
	var checkSigning sync.Once
	var unsigned error
	keep := func(r *proof.Summarized) error {
		if l, listed := chosen.lines[r.Item]; listed && r.Signed != nil && !isOfLine(r.Signed, l) {
			return fault.New(DeclarationOutdated, "", "the offers of %s have changed; answer them, or declare again", s.core.ItemName(r.Item))
		}
		why := declaration.CheckLive(r.Item, r.Summary.Status)
		if r.Signed == nil {
			if checkSigning.Do(func() { unsigned = proof.CheckSigning(ctx, s.core.Client, r.Item) }); unsigned != nil {
				return unsigned
			}
			why = &client.Refused{Reason: ledger.TooLarge, Message: "the associations sign no summary of item " + r.Item.String()}
		} else if slices.Contains(unrelated, r.Item) {
			why = &client.Refused{Reason: client.ReasonNotPermitted, Message: "you never owned item " + r.Item.String() + ", and do not have it"}
		}
		if why != nil {
			unfit = append(unfit, proof.Omission{Item: r.Item, Err: why})
			return nil
		}
		found[r.Item] = r.Signed.WithoutBody()
		return extractor.Add(r.Signed)
	}
	omitted, err := s.readChosen(ctx, chosen, goods, keep)
	if err != nil {
		return nil, nil, err
	}
	var list []*signed.Summary
	own.NotOwned = map[string]bool{}
	for id, one := range found {
		pieces, outermost, err := known.around(ctx, id)
		if err != nil {
			return nil, nil, err
		}
		if slices.ContainsFunc(pieces, func(piece ledger.ItemID) bool { return found[piece] != nil && chosen.isDeclaredIn(id, piece) }) {
			continue // nothing counts twice
		}
		list = append(list, one)
		change, isChanged := chosen.changed[id]
		if !s.core.Owns(outermost) || isChanged && chosen.isSale() {
			own.NotOwned[id.String()] = true
		}
		if change.altered && (s.core.Owns(outermost) || s.core.Holds(outermost)) {
			chosen.outdated = append(chosen.outdated, id)
		}
	}
	batches, err := batchesOf(ctx, issuance, extractor, list)
	return batches, append(omitted, unfit...), err
}

// isDeclaredIn reports whether the summary of a declared piece includes an item that is set in the piece today. A line
// that was set after it arrived is not included, unless the book has the finished piece on the same supplier's invoice.
func (c *selection) isDeclaredIn(item, piece ledger.ItemID) bool {
	change, isChanged := c.changed[item]
	if !isChanged {
		return true
	}
	isFromNonMember := c.invoice.Incoming && c.invoice.Partner == ledger.PartyID{}
	return isFromNonMember && c.lines[piece].Entry > change.cutOff
}

// isOfLine reports whether a summary is about the line's goods, and neither more nor less.
func isOfLine(s *signed.Summary, l shipping.InvoiceLine) bool {
	return s.Portion == l.OpenPart() && (!s.Portion || s.CutOff == l.Entry)
}

// readChosen is ReadSummaries that asks for parts of parcels by their offers, and for changed lines as they were.
func (s *Service) readChosen(
	ctx context.Context, chosen *selection, goods []book.Copy, keep func(*proof.Summarized) error,
) ([]proof.Omission, error) {
	offers := map[ledger.ItemID]uint64{}
	for id, l := range chosen.lines {
		if _, isChanged := chosen.changed[id]; !isChanged && (l.OpenPart() || l.SoldPart) {
			offers[id] = l.Entry
		}
	}
	parts, err := s.core.Client.PartSummaries(ctx, offers)
	if err != nil {
		return nil, err
	}
	var whole []book.Copy
	var changed []ledger.ItemID
	for _, c := range goods {
		_, isChanged := chosen.changed[c.ID]
		switch part := parts[c.ID]; {
		case isChanged:
			changed = append(changed, c.ID)
		case offers[c.ID] == 0:
			whole = append(whole, c)
		case part == nil:
			return nil, fault.New(DeclarationOutdated, "",
				"the associations sign no summary of line %d; its offer may have ended, so declare again", chosen.lines[c.ID].Position)
		default:
			if err := keep(&proof.Summarized{Item: c.ID, Summary: part.Body, Signed: part}); err != nil {
				return nil, err
			}
		}
	}
	for lines := range slices.Chunk(changed, summariesPerFile) {
		shipped, err := shippedGoods{s}.summariesAsOf(ctx, chosen, chosen.cutOffsOf(lines))
		if err != nil {
			return nil, err
		}
		for _, id := range lines {
			if shipped[id] == nil {
				return nil, fault.New(NotAsShipped, "",
					"the associations sign no summary of %s as shipped; %s", s.core.ItemName(id), declareTodaysGoods)
			}
			if err := keep(&proof.Summarized{Item: id, Summary: shipped[id].Body, Signed: shipped[id]}); err != nil {
				return nil, err
			}
		}
	}
	return s.core.Records.ReadSummaries(ctx, records.SummaryQuery{Goods: whole, Found: keep})
}

// batchesOf divides the extracted summaries into the files of an archive. Each file has summaries of one size, because
// a witness's signature covers only that size.
func batchesOf(
	ctx context.Context, issuance *client.Issuance, extractor *declaration.Extractor, list []*signed.Summary,
) (batches []*declaration.Batch, _ error) {
	slices.SortFunc(list, func(a, b *signed.Summary) int {
		return cmp.Or(cmp.Compare(a.Size, b.Size), bytes.Compare(a.Item[:], b.Item[:]))
	})
	for len(list) > 0 {
		n := 0
		for size := 0; n < min(len(list), summariesPerFile) && size < summaryBytesPerFile && list[n].Size == list[0].Size; n++ {
			size += len(list[n].Payload)
		}
		file, proved, err := issuance.EncodeFile(ctx, list[:n])
		if err != nil {
			return nil, err
		}
		_, statements, err := signed.SplitFile(file)
		if err != nil {
			return nil, err
		}
		for i, s := range statements {
			proved.Summaries[i].Payload = s.Payload // keep one copy
		}
		b, err := extractor.Batch(file, proved)
		if err != nil {
			return nil, err
		}
		batches = append(batches, b)
		list = list[n:]
	}
	return batches, nil
}
