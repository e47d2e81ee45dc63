package shop

import (
	"bytes"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
)

func (t *task) print(write func(io.Writer) error) error {
	var page bytes.Buffer
	if err := write(&page); err != nil {
		return err
	}
	t.Paper = page.Bytes()
	return nil
}

// printItem prints a paper of the task's item, and shows its private concerns beside that.
func (t *task) printItem(write func(io.Writer) error) (err error) {
	if t.Unprinted, err = t.Shop.Papers.PrivateConcerns(t.Ctx, papers.PrivateQuery{Items: []ledger.ItemID{t.Line.ID}}); err != nil {
		return err
	}
	return t.print(write)
}

func (t *task) linkFor(days int) papers.LinkTerms {
	return papers.LinkTerms{Until: t.Shop.Now().AddDate(0, 0, days)}
}

func (t *task) notify(warnings []business.Warning) {
	for _, w := range warnings {
		t.Notices = append(t.Notices, site.Advised(w))
	}
}

// fromSale is the field of the button that prints a sale's certificate at once, without the form.
const fromSale = "from-sale"

func printCertificate(t *task) (err error) {
	buyer, atOnce := t.Values["to"], t.Values[fromSale] != ""
	if atOnce && buyer == "" {
		if buyer, err = t.Shop.Lookups.Buyer(t.Line.ID); err != nil {
			return err
		}
	}
	c, warnings, err := t.Shop.Papers.Certificate(t.Ctx, papers.CertificateRequest{
		Item: t.Line.ID, Buyer: buyer, LinkTerms: t.linkFor(papers.CertificateDays),
	})
	if err != nil {
		return err
	}
	t.notify(warnings)
	if err := t.printItem(c.HTML); err != nil {
		return err
	}
	// The print dialog would cover what the seller has to read first.
	t.PrintsAtOnce = atOnce && len(t.Notices)+len(t.Unprinted)+len(c.Warnings)+len(c.Listed) == 0
	return nil
}

func printLabels(t *task) error {
	r := papers.LabelsRequest{Search: t.Values["search"], LinkTerms: t.linkFor(papers.LabelDays)}
	if t.Line != nil {
		r.Items = []ledger.ItemID{t.Line.ID}
	}
	if err := t.Shop.Sync(t.Ctx); err != nil {
		return err
	}
	labels, concerns, err := t.Shop.Papers.Labels(t.Ctx, r)
	if err != nil {
		return err
	}
	t.Unprinted = concerns
	on, err := t.Shop.Papers.Stationery("")
	if err != nil {
		return err
	}
	return t.print(func(w io.Writer) error { return certificate.LabelsOn(w, labels, on) })
}

func shareLink(t *task) error {
	until, err := retail.ParseDue(t.Values["until"])
	if err != nil {
		return fault.At("until", err)
	}
	link, err := t.Shop.Papers.ShareLink(t.Ctx, t.Line.ID, papers.LinkTerms{Until: until})
	if err == nil {
		t.Link = link.URL
		t.Unprinted = link.Concerns
		t.notify(link.Warnings)
	}
	return err
}

func printReport(t *task) error {
	p, err := t.Shop.Papers.ReportPrintout(t.Ctx, t.Line.ID)
	if err != nil {
		return err
	}
	if record := p.Record(); record.File != nil {
		t.Bundle = record.File
		t.notify(papers.HistoryWarnings(t.Ctx, t.Shop.Client))
		if len(record.Lists) > 0 {
			if t.Advisories, err = record.Lists.Encode(); err != nil {
				return err
			}
		}
		if t.Summaries, _, err = proof.FetchSummaries(t.Ctx, t.Shop.Client, record.Report); err != nil {
			return err
		}
	}
	return t.printItem(func(w io.Writer) error { return p.WriteReport(w, "", false) })
}

func printTradeForm(t *task) error {
	p, err := t.Shop.Papers.FormFiller(t.Ctx, t.Line.ID)
	if err != nil {
		return err
	}
	document, err := p.Form(papers.FormRequest{Kind: tradeform.Kind(t.Name), Date: t.Shop.Now(), InWords: true})
	if err != nil {
		return err
	}
	return t.printItem(document.HTML)
}
