package dealer

import (
	"bytes"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestPrivateConcernsWarnWhoeverPrintsAndReachNoBuyer(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	item := s.stone("A-1").Item
	must(0, s.Book.SetNote(book.SupplierSaid, item.String()+" 0", book.SaidGrown))
	terms := LinkTerms{Until: s.Now().AddDate(1, 0, 0)}

	list := must(s.OriginList(ctx, OriginListRequest{LinkTerms: terms}))
	_, ofLabels, err := s.Labels(ctx, LabelsRequest{LinkTerms: terms})
	for name, told := range map[string][]Unprinted{
		"web shop": list.Private,
		"labels":   must(ofLabels, err),
		"link":     must(s.ShareLink(ctx, item, terms)).Concerns,
		"papers":   must(s.PrivateConcerns(ctx, PrivateQuery{Items: []ledger.ItemID{item}})),
	} {
		if len(told) != 1 || told[0].Code != summary.AnswerUnrecorded || told[0].Item != item.String() {
			t.Fatalf("%s: the shop is told %v", name, told)
		}
	}

	c, _, err := s.Certificate(ctx, CertificateRequest{Item: item, LinkTerms: terms})
	wantEqual(t, "concerns of the certificate", len(must(c, err).Concerns), 0)
	wantEqual(t, "concerns of the report", len(must(s.Printout(ctx, item)).Report("").Concerns), 0)
	for _, as := range []string{"csv", "json"} {
		wantEqual(t, "in the "+as+" file", bytes.Contains(must(list.File(as, nil)), []byte(list.Private[0].Text)), false)
	}
}
