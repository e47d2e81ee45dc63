package audit

import (
	"cmp"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// namedDeclaration returns nil unless --bundle or the argument is a declaration. A stock number comes before a folder.
func (f *screenFlags) namedDeclaration(a *cli.App, args []string) (*declarationFiles, error) {
	if f.bundle != "" {
		return findDeclaration(f.bundle)
	}
	files, err := findDeclaration(args[0])
	if files != nil || err != nil {
		_, unknown := a.Item(args[0])
		if book.IsFailedRead(unknown) {
			return nil, unknown
		}
		if unknown == nil {
			return nil, nil
		}
	}
	return files, err
}

func (f *screenFlags) screenDeclaration(a *cli.App, cmd *cobra.Command, files *declarationFiles, with *screening.Screener) error {
	trust, err := genesisTrust(a)
	if err != nil {
		return err
	}
	results := map[string]screen.Result{}
	moves := map[string][]screen.Moved{}
	files.visit = func(item *provenance.Item, goods *summary.Summary) {
		if !goods.LateNews { // laterNews adds the concerns of version 1
			goods = summary.Of(item)
		}
		results[item.ID.String()] = with.Summarized(item, goods, f.asOf)
		if f.moves {
			moves[item.ID.String()] = with.SummarizedMoves(item, goods)
		}
	}
	p, err := files.verifyProof(a.Context(), trust, nil, trust.Verify)
	if err != nil {
		return err
	}
	var compared declarationResult
	if err := files.compare(p, &compared); err != nil {
		return err
	}
	if f.moves && p.Bundles() == 0 {
		return cli.Usage(cmd, "--moves needs the entries, and this declaration has summaries: ask the declarant's association for a bundle")
	}
	declared := map[string]screen.Declared{}
	answers := map[string]summary.Concerns{}
	for _, item := range p.Items {
		declared[item.ID] = item.Declared()
		answers[item.ID] = item.Answers()
	}
	for _, s := range p.Summaries() {
		id := s.Item.String()
		results[id] = with.WithDeclared(declared[id]).WithAnswers(answers[id]).Summary(s.Item, s.WithBody().Body, s.At, f.asOf)
	}
	var items []screening.ScreenedItem
	for _, item := range p.Items {
		result, ok := results[item.ID]
		if !ok {
			return fmt.Errorf("%s has no record of item %s", files.archive, item.ID)
		}
		if p.Bundles() > 0 {
			result = withAnswers(with, item, result)
			result.Include(laterNews(item))
		}
		item.ApplyCorrections(&result)
		report := with.Report(result, moves[item.ID])
		report.Checked = string(cmp.Or(p.Basis, proof.ByEntries))
		items = append(items, screening.ScreenedItem{Label: words.OneLine(item.Label), Report: report})
	}
	return a.Print(screenedDeclaration{
		Screening: screening.Summarize(with, items, nil), Fingerprint: p.Fingerprint, ProofDay: p.ProofDay, Signed: p.Signed,
		Moved: p.Declarant.Moved, GoodsChanged: p.GoodsChanged(), TextNotChecked: compared.unprovenDocuments,
		Corrections: p.Corrections(), olderSummary: olderSummaryOf(p.SummaryVersion), withMoves: f.moves,
	})
}

// withAnswers screens an item again if the declarant reports that a supplier contradicts its record. The entries of a
// bundle are screened before the declarant's word is read.
func withAnswers(with *screening.Screener, item *declaration.Item, byEntries screen.Result) screen.Result {
	if item.Answers() == nil {
		return byEntries
	}
	_, goods := item.Goods()
	result := with.WithAnswers(item.Answers()).Summary(item.ItemID(), goods, byEntries.AdvisedUntil, byEntries.AsOf.High)
	if result.Verdict < byEntries.Verdict {
		byEntries.Include(item.Answers())
		return byEntries
	}
	return result
}

// laterNews returns the concerns of the signed summary beside an item's bundle.
func laterNews(item *declaration.Item) (news summary.Concerns) {
	for _, c := range item.Told() {
		if item.Summarized() {
			news = append(news, c.Concern)
		}
	}
	return news
}

type screenedDeclaration struct {
	*screening.Screening
	Fingerprint string `json:"fingerprint"`
	ProofDay    string `json:"proof_day"`
	Signed      bool   `json:"signed"`
	Moved       bool   `json:"moved,omitempty"`

	GoodsChanged   bool               `json:"goods_changed,omitempty"`
	TextNotChecked []string           `json:"text_not_checked,omitempty"` // the verdicts rest on the proof alone
	Corrections    declaration.Causes `json:"corrections,omitempty"`
	olderSummary

	withMoves bool
}

func (r screenedDeclaration) Text(w io.Writer) {
	if r.GoodsChanged {
		fmt.Fprintf(w, "%s\n\n", declaration.ChangedNotice)
	}
	writeUnprovenText(w, r.TextNotChecked)
	if !r.Signed {
		fmt.Fprint(w, unsignedNotice)
	}
	if r.Moved {
		fmt.Fprintf(w, "%s\n\n", declaration.MovedNotice)
	}
	if len(r.Corrections) > 0 {
		r.Corrections.Write(w, "Not clear, according to the declarant")
		fmt.Fprintln(w)
	}
	screeningResult{Screening: r.Screening, details: "add -o json"}.Text(w)
	if r.withMoves {
		for _, item := range r.Items {
			item.Text(w)
		}
	}
	r.olderSummary.write(w)
	fmt.Fprintf(w, "The declaration's proof verifies, and has no news after %s. 'custody verify' says what it proves.\n", r.ProofDay)
}
