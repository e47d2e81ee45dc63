package association

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/cmd/internal/readlist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/node/client"
)

// tracedMax is the number of traced items that a page shows.
const tracedMax = 500

// membersMax is the number of members that a page shows.
const membersMax = 100

// listPart is one page of one of several lists on a screen.
type listPart[T any] struct {
	Title string
	Rows  []T
	More  string // the address of its next page, if it has one
}

// readPart reads the page of a list that the address names under key, or else its first.
func readPart[Q, T any](v *visit, title, key string, list func(context.Context, Q, office.Page) (office.List[T], error), q Q) (listPart[T], error) {
	found, err := list(v.R.Context(), q, office.Page{Token: v.R.FormValue(key)})
	part := listPart[T]{Title: title, Rows: found.Rows}
	if found.Next != "" {
		query := v.R.URL.Query()
		query.Set(key, found.Next)
		part.More = (&url.URL{Path: v.R.URL.Path[1:], RawQuery: query.Encode()}).String()
	}
	return part, err
}

func (v *visit) showMembers() error {
	if v.R.FormValue("as") == "csv" {
		return v.sendMembers()
	}
	list := v.desk.service.Members
	search := words.OneLine(v.R.FormValue("q"))
	own, err := v.findMembers(search)
	if err != nil {
		return err
	}
	auditors, err := readPart(v, "Auditors of all associations", "auditors", list, office.MemberQuery{Auditors: true})
	if err != nil {
		return err
	}
	var problem site.Problem
	if err := v.desk.service.AddActivity(v.R.Context(), own.Rows); err != nil {
		problem = v.Explain(err)
	}
	return v.Render("office-members", "Members", map[string]any{"Own": own, "Auditors": auditors, "Problem": problem, "Search": search})
}

// findMembers returns a page of the association's members whose name or id has a text, in the order of their names.
// A node lists them by id and knows no names, so this reads them all.
func (v *visit) findMembers(search string) (part listPart[office.Member], _ error) {
	members, err := v.desk.ownMembers(v.R.Context())
	if err != nil {
		return part, err
	}
	members = slices.DeleteFunc(members, func(m office.Member) bool {
		return !strings.Contains(words.Lower(m.Name+" "+m.Party.String()), words.Lower(search))
	})
	slices.SortStableFunc(members, func(a, b office.Member) int {
		if a.Name == "" || b.Name == "" { // those without a name come last
			return cmp.Compare(len(b.Name), len(a.Name))
		}
		return strings.Compare(words.Lower(a.Name), words.Lower(b.Name))
	})
	skip, _ := strconv.Atoi(v.R.FormValue("skip")) // any other text means the first page
	skip = min(max(skip, 0), len(members))
	end := min(skip+membersMax, len(members))
	if part.Rows = members[skip:end]; end < len(members) {
		part.More = "members?" + url.Values{"q": {search}, "skip": {strconv.Itoa(end)}}.Encode()
	}
	return part, nil
}

func (v *visit) sendMembers() error {
	members, err := v.desk.ownMembers(v.R.Context())
	if err != nil {
		return err
	}
	_ = v.desk.service.AddActivity(v.R.Context(), members) // the table then has no activity, and the list of members says why
	var table bytes.Buffer
	if err := office.WriteMembers(&table, members); err != nil {
		return err
	}
	return v.Download("members.csv", "text/csv; charset=utf-8", table.Bytes())
}

func (v *visit) showReads() error {
	var list *readlist.List
	if v.desk.signs {
		var err error
		list, err = v.desk.service.Reads(v.R.Context(), readlist.Query{Days: readlist.DaysDefault, Until: v.R.FormValue("until")})
		if err != nil {
			return err
		}
	}
	return v.Render("office-reads", "Record of reads", list)
}

// MaySuspend reports whether the association sponsors a member at present.
func (v *visit) MaySuspend(m office.Member) bool {
	return v.CanSign() && slices.ContainsFunc(m.Sponsors, func(s office.Sponsor) bool {
		return s.Association == v.desk.association.ID && !s.Suspended
	})
}

// MayReinstate reports whether the association has suspended a member.
func (v *visit) MayReinstate(m office.Member) bool { return v.CanSign() && m.Own && !v.MaySuspend(m) }

// LinesForNewKeys returns what a member that has lost its sheet must be told, besides its party id.
func (v *visit) LinesForNewKeys() string {
	c := v.Shop.Client
	return "association " + v.desk.association.Name + ", fingerprint " + c.LedgerID().Fingerprint() +
		", nodes " + strings.Join(business.NodeAddresses(c.Members()), " ")
}

// MayRevoke reports whether the association has signed a member's accreditation.
func (v *visit) MayRevoke(m office.Member) bool {
	return v.CanSign() && slices.Contains(m.Accreditation.Associations, v.desk.association.Name)
}

func (v *visit) showAccreditations() error {
	part, err := readPart(v, "Accreditations", "page", v.desk.service.Members, office.MemberQuery{Accredited: true})
	if err != nil {
		return err
	}
	return v.Render("office-accreditations", part.Title, part)
}

// casesPage has the open cases of the association's members or, with All, of the ledger.
type casesPage struct {
	All   bool
	Parts []listPart[office.Case]
}

func (v *visit) showCases() error {
	p := casesPage{All: v.R.FormValue("all") != ""}
	q := office.CaseQuery{Association: v.desk.association.ID}
	if p.All {
		q.Association = ledger.PartyID{}
	}
	titles := map[office.CaseKind]string{
		office.Disputes: "Disputes", office.Findings: "Unconfirmed findings", office.Thefts: "Stolen goods", office.Holds: "Held by an authority",
		office.LotFindings: lotFindingsTitle,
	}
	for _, q.Kind = range []office.CaseKind{office.Disputes, office.Findings, office.LotFindings, office.Thefts, office.Holds} {
		part, err := readPart(v, titles[q.Kind], words.Of(q.Kind), v.desk.service.Cases, q)
		if err != nil {
			return err
		}
		p.Parts = append(p.Parts, part)
	}
	return v.Render("office-cases", "Cases", p)
}

func (v *visit) showRecalls() error {
	part, err := readPart(v, "Recalls", "page", v.desk.service.Cases, office.CaseQuery{Kind: office.Recalls})
	if err != nil {
		return err
	}
	drafts, err := v.Shop.Oversight.OpenRecallDrafts(v.R.Context())
	if err != nil {
		return err
	}
	return v.Render("office-recalls", part.Title, struct {
		listPart[office.Case]
		Drafts []*outbox.PostedDraft
	}{part, drafts})
}

func (v *visit) showHistory() error {
	item, err := ledger.ParseItemID(v.R.PathValue("item"))
	if err != nil {
		return site.ErrNoPage
	}
	lines, err := v.desk.service.History(v.R.Context(), item)
	if err != nil {
		return err
	}
	return v.Render("office-history", "History", map[string]any{"Item": item, "Lines": lines})
}

// tracePage is the question of a trace, and its answer.
type tracePage struct {
	Kinds      []string
	Kind, From string
	Problem    site.Problem
	Candidates []office.Candidate // if a report number fits several items
	Found      site.Excerpt[tracedRow]
	Count      int
	// Item and Producer are where the trace began, for the link to their recall.
	Item, Producer string
}

const (
	fromGoods    = "goods"
	fromProducer = "a producer or refiner"
	fromMember   = "a member"
	fromDocument = "a document's SHA-256"
)

func (v *visit) showTrace() error {
	p := tracePage{Kinds: []string{fromGoods, fromProducer, fromMember, fromDocument}, From: words.OneLine(v.R.FormValue("from"))}
	p.Kind = cmp.Or(v.R.FormValue("kind"), fromGoods)
	if p.From != "" {
		var found []oversight.Traced
		from, err := v.traceStart(p.Kind, p.From)
		if err == nil {
			found, err = v.Shop.Oversight.Trace(v.R.Context(), from)
		}
		if p.Producer = from.Producer; from.Item != (ledger.ItemID{}) {
			p.Item = from.Item.String()
		}
		var rows []tracedRow
		if err == nil {
			rows, err = v.tracedRows(found)
		}
		if several, ok := errors.AsType[*office.SeveralGoods](err); ok {
			p.Candidates = several.Candidates
		} else if err != nil {
			p.Problem = v.Explain(err)
		}
		p.Found, p.Count = site.FirstOf(rows, tracedMax), len(found)
	}
	return v.Render("office-trace", "Trace goods", p)
}

// tracedRow is a traced item with what a clerk needs to act on it.
type tracedRow struct {
	oversight.Traced
	IsRecalled bool   // the item, or the piece that it is set in
	Call       string // the associations of its owner or last seller, unless that is an own member
}

// tracedRows completes the items that the page shows.
func (v *visit) tracedRows(found []oversight.Traced) (rows []tracedRow, _ error) {
	if len(found) == 0 {
		return nil, nil
	}
	ctx := v.R.Context()
	notices, err := v.Shop.Client.ListAdvisories(ctx, ledger.PartyID{})
	if err != nil {
		return nil, err
	}
	isRecalled := map[string]bool{}
	for _, n := range notices {
		isRecalled[n.Item.String()] = slices.ContainsFunc(n.Advisories, func(a advisory.Advisory) bool {
			return a.Kind == advisory.Recalled && a.Scope == advisory.Own
		})
	}
	sponsors := map[string]string{}
	for _, t := range found[:min(len(found), tracedMax)] {
		member := cmp.Or(t.Owner, t.SoldBy)
		if _, isKnown := sponsors[member]; !isKnown {
			if party, err := ledger.ParsePartyID(member); err == nil {
				sponsors[member] = v.desk.service.OtherSponsors(ctx, party)
			}
		}
		rows = append(rows, tracedRow{t, isRecalled[cmp.Or(t.Piece, t.Item)], sponsors[member]})
	}
	return rows, nil
}

func (v *visit) traceStart(kind, text string) (from client.TraceFrom, err error) {
	switch kind {
	case fromGoods:
		from.Item, err = v.desk.service.ResolveGoods(v.R.Context(), text)
	case fromProducer:
		from.Producer = text
	case fromMember:
		if strings.Contains(text, "=") || business.Cards(text) != nil { // these would write to the address book
			return from, fault.New(fault.Invalid, "from", "give the member's name or id")
		}
		from.Party, err = v.desk.service.ResolveMember(v.R.Context(), text)
	case fromDocument:
		sum, _ := hex.DecodeString(text)
		if len(text) != 2*len(from.Document) || copy(from.Document[:], sum) != len(from.Document) {
			err = fault.New(fault.Invalid, "from", "expected the 64 characters of a file's SHA-256")
		}
	default:
		err = site.ErrNoPage
	}
	return from, err
}
