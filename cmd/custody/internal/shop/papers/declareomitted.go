package papers

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// laterUse is what became of goods of a purchase that a declaration leaves out.
type laterUse struct {
	process   custodyv1.Process // that used up the goods, or zero
	news      laterNews         // of the goods, and of their parts and products
	unchecked bool              // the associations signed no summaries
}

var laterUseWords = map[custodyv1.Process]string{
	custodyv1.Process_PROCESS_CUT: "cut", custodyv1.Process_PROCESS_MELT: "melted",
	custodyv1.Process_PROCESS_MERGE: "merged", custodyv1.Process_PROCESS_SPLIT: "divided",
}

const laterUseSubject = "these goods, or a part or product of them"

// text returns what follows the label of the goods, or "".
func (f laterUse) text() string {
	news := words.After("news about "+laterUseSubject+": ", strings.Join(telling.Clauses(f.news.concerns), "; "))
	if f.unchecked {
		news = words.Join("; ", news, "news about "+laterUseSubject+", was not checked")
	}
	if text := words.Join("; ", laterUseWords[f.process], news); text != "" {
		return " (" + text + ")"
	}
	return ""
}

// omit names the goods that are left out. For those of a purchase, it adds what became of them, so that leaving them
// out hides no bad news from the reader or the signer.
func (s *Service) omit(
	ctx context.Context, d *Declared, own *declaration.Heading, goods *selection, ids []ledger.ItemID, label func(ledger.ItemID) string,
) (err error) {
	var laterUses map[ledger.ItemID]laterUse
	r := d.request
	isPurchase := r.Invoice != "" || r.Supplier != "" || goods.invoice != nil && goods.invoice.Incoming
	if isPurchase && len(ids) > 0 {
		if laterUses, err = (shippedGoods{s}).laterUsesOf(ctx, goods, ids); err != nil {
			return err
		}
	}

	// Goods with bad news come first, because papers name only the first goods of a long list.
	var plain []string
	for _, id := range ids {
		name, f := label(id), laterUses[id]
		if len(f.news.concerns) == 0 {
			plain = append(plain, name+f.text())
			continue
		}
		own.Omit(validText(name + f.text()))
		for _, c := range f.news.concerns {
			d.Advice = append(d.Advice, Advice{
				Code: ConcernDeclared, Rank: max(c.Rank, summary.Warning), Items: []string{name},
				Text: "Left out, with news about " + laterUseSubject + ": " + telling.Clause(c) + ".",
			})
		}
	}
	for _, name := range plain {
		own.Omit(validText(name))
	}
	return nil
}

// laterUsesOf follows items to the parts and products that the business has made of them.
func (s shippedGoods) laterUsesOf(ctx context.Context, goods *selection, ids []ledger.ItemID) (map[ledger.ItemID]laterUse, error) {
	splits, err := s.book.Splits()
	if err != nil {
		return nil, err
	}
	omitted := &selection{changed: map[ledger.ItemID]changedLine{}}
	for _, id := range ids {
		omitted.changed[id] = changedLine{cutOff: goods.lines[id].Entry}
	}
	goodsOfLine := omitted.findParts(splits)
	if _, err := s.addProducts(ctx, omitted, goodsOfLine); err != nil {
		return nil, err
	}

	// Read today's news of each item once.
	all := slices.Concat(slices.Collect(maps.Values(goodsOfLine))...)
	slices.SortFunc(all, compareItems)
	newsOf, isUnchecked := map[ledger.ItemID]laterNews{}, map[ledger.ItemID]bool{}
	for some := range slices.Chunk(slices.Compact(all), summariesPerFile) {
		today, err := proof.SignedSummaries(ctx, s.core.Client, some...)
		if err != nil {
			return nil, err
		}
		for _, id := range some {
			var news laterNews
			if today[id] != nil { // the business may not see a part that a member bought
				news.addConcerns(today[id].Body, &summary.Summary{})
			}
			newsOf[id], isUnchecked[id] = news, today == nil
		}
	}
	laterUses := map[ledger.ItemID]laterUse{}
	for line, items := range goodsOfLine {
		f := laterUse{process: omitted.usedUpBy[line]}
		for _, id := range items {
			f.news.concerns = f.news.concerns.With(newsOf[id].concerns...)
			f.unchecked = f.unchecked || isUnchecked[id]
		}
		laterUses[line] = f
	}
	return laterUses, nil
}
