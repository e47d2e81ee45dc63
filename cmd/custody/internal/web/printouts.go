package web

import (
	"bytes"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/report/certificate"
	"github.com/custodyledger/custodyledger/ledger/report/paper"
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
	if t.Unprinted, err = t.shop.PrivateConcerns(t.ctx, dealer.PrivateQuery{Items: []ledger.ItemID{t.Line.ID}}); err != nil {
		return err
	}
	return t.print(write)
}

func (t *task) linkFor(days int) dealer.LinkTerms {
	return dealer.LinkTerms{Until: t.shop.Now().AddDate(0, 0, days)}
}

func (t *task) notify(warnings []dealer.Warning) {
	for _, w := range warnings {
		t.Notices = append(t.Notices, advised(w))
	}
}

func printCertificate(t *task) error {
	c, warnings, err := t.shop.Certificate(t.ctx, dealer.CertificateRequest{
		Item: t.Line.ID, Buyer: t.Values["to"], LinkTerms: t.linkFor(dealer.CertificateDays),
	})
	if err != nil {
		return err
	}
	t.notify(warnings)
	return t.printItem(c.HTML)
}

func printLabels(t *task) error {
	r := dealer.LabelsRequest{Search: t.Values["search"], LinkTerms: t.linkFor(dealer.LabelDays)}
	if t.Line != nil {
		r.Items = []ledger.ItemID{t.Line.ID}
	}
	if err := t.shop.Sync(t.ctx); err != nil {
		return err
	}
	labels, concerns, err := t.shop.Labels(t.ctx, r)
	if err != nil {
		return err
	}
	t.Unprinted = concerns
	on, err := t.shop.Stationery("")
	if err != nil {
		return err
	}
	return t.print(func(w io.Writer) error { return certificate.LabelsOn(w, labels, on) })
}

func shareLink(t *task) error {
	until, err := dealer.ParseDue(t.Values["until"])
	if err != nil {
		return fault.At("until", err)
	}
	link, err := t.shop.ShareLink(t.ctx, t.Line.ID, dealer.LinkTerms{Until: until})
	if err == nil {
		t.Link = link.URL
		t.Unprinted = link.Concerns
		t.notify(link.Warnings)
	}
	return err
}

func printReport(t *task) error {
	p, err := t.shop.Printout(t.ctx, t.Line.ID)
	if err != nil {
		return err
	}
	t.Bundle = p.Bundle()
	if t.Advisories, err = p.Advisories(); err != nil {
		return err
	}
	return t.printItem(func(w io.Writer) error { return p.WriteReport(w, "", false) })
}

func printTradeForm(t *task) error {
	p, err := t.shop.Printout(t.ctx, t.Line.ID)
	if err != nil {
		return err
	}
	document, err := p.Form(dealer.FormRequest{Kind: paper.Kind(t.Name), Date: t.shop.Now(), InWords: true})
	if err != nil {
		return err
	}
	return t.printItem(document.HTML)
}
