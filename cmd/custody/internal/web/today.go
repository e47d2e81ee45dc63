package web

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
)

const (
	noticesMax = 20 // of one section of the first page
	linesMax   = 50 // of one page of stock
)

// section is one part of the first page.
type section struct {
	Title   string
	Filter  string // of the stock page that shows all of it
	Count   int
	Notices []dealer.Notice
}

// day is the first page: what must be answered, then what is due, and the stock last.
type day struct {
	Jobs      []*job // that wait for an answer
	Unsettled []string
	Sections  []*section
	Stock     *listing
}

func (v *visit) showDay() error {
	d, err := v.readDay()
	if err != nil {
		return err
	}
	return v.render("day", "Today", d)
}

func (v *visit) sendVersion() error {
	if _, err := v.readDay(); err != nil {
		return err
	}
	return v.send("text/plain", []byte(v.Version))
}

func (v *visit) readDay() (d day, err error) {
	v.sync(pagePatience)
	notices, err := v.shop.Inbox()
	if err != nil {
		return d, err
	}
	d.Jobs, d.Sections = v.jobs.asking(), sections(notices)
	if d.Stock, err = v.list(dealer.Query{State: dealer.InStock}, url.Values{"state": {string(dealer.InStock)}}); err != nil {
		return d, err
	}
	if d.Unsettled, err = v.shop.Unsettled(); err != nil {
		return d, err
	}
	version := sha256.New()
	fmt.Fprint(version, len(d.Jobs), d.Unsettled, d.Stock.Totals, v.copy.state().Problem == "", v.copy.state().Warnings)
	for _, n := range notices {
		fmt.Fprint(version, n.Entry, n.Text)
	}
	v.Version = hex.EncodeToString(version.Sum(nil))
	return d, nil
}

// sections keeps the inbox's order, in which what is late comes before what is due.
func sections(notices []dealer.Notice) []*section {
	all := []*section{
		{Title: "Waiting for you", Filter: string(dealer.Waiting)},
		{Title: "Out with others", Filter: string(dealer.Out)},
		{Title: "Please check", Filter: string(dealer.Contested)},
		{Title: "Here on memo", Filter: string(dealer.Borrowed)},
		{Title: "Here for repair", Filter: string(dealer.InRepair)},
		{Title: "Sent, not answered", Filter: string(dealer.Sent)},
	}
	for _, n := range notices {
		state := n.State
		if n.Kind == dealer.Contested || state == dealer.InStock {
			state = dealer.Contested
		}
		for _, s := range all {
			if s.Filter != string(state) {
				continue
			}
			if s.Count++; s.Count <= noticesMax {
				s.Notices = append(s.Notices, n)
			}
		}
	}
	return all
}

// listing is one page of stock.
type listing struct {
	*dealer.Stock
	Next   string   // address of the next page, if there is one
	Claims []string // what the ledger knows of a number that was searched for
}

func (v *visit) showStock() error {
	v.sync(pagePatience)
	parameters := v.r.URL.Query()
	v.Search = strings.TrimSpace(parameters.Get("q"))
	q := dealer.Query{Text: v.Search, Past: v.Search != "", State: dealer.State(parameters.Get("state"))}
	if q.State == dealer.Contested {
		q.State, q.Contested = "", true
	}
	offset, _ := strconv.ParseUint(parameters.Get("from"), 10, 30) // else from the start
	q.Offset = int(offset)
	found, err := v.list(q, parameters)
	if err != nil {
		return err
	}
	if v.Search != "" && !slices.ContainsFunc(found.Lines, func(l *dealer.Line) bool { return l.State != dealer.Gone }) {
		found.Claims = v.claims(len(found.Lines) > 0)
	}
	return v.render("stock", cmp.Or(v.Search, "Goods"), found)
}

// claims looks the search up as a report number of other businesses' goods.
func (v *visit) claims(stolenOnly bool) (texts []string) {
	unchecked := []string{"This was not compared with stolen goods. Try again later."}
	ctx, cancel := context.WithTimeout(v.r.Context(), nodePatience)
	defer cancel()
	if v.copy.state().Problem != "" {
		return unchecked
	}
	claims, err := v.shop.Claims(ctx, v.Search)
	if err != nil {
		return unchecked
	}
	for _, claim := range claims {
		if claim.Stolen || !stolenOnly {
			texts = append(texts, claim.Text)
		}
	}
	return texts
}

func (v *visit) list(q dealer.Query, parameters url.Values) (*listing, error) {
	q.Limit = linesMax
	found, err := v.shop.Stock(q)
	l := &listing{Stock: found}
	if next := q.Offset + linesMax; err == nil && next < found.Totals.Count {
		parameters.Set("from", strconv.Itoa(next))
		l.Next = "stock?" + parameters.Encode()
	}
	return l, err
}

func (v *visit) showCard() error {
	card, err := v.shop.Card()
	if err != nil {
		return err
	}
	return v.render("card", "My card", card)
}
