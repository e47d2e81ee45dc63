package summary

import (
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OfView returns the concerns in a node's view of an item. They are one node's word, and lack all that only
// entries and advisories show. Pass the views of a piece and of its parts together.
func OfView(views ...*custodyv1.ItemView) Concerns {
	var found []Concern
	add := func(code Code, holds bool) {
		if holds {
			found = append(found, Concern{Code: code})
		}
	}
	for _, v := range views {
		add(Stolen, v.GetStolen())
		add(Lost, v.GetLost())
		add(Held, len(v.GetHolds()) > 0)
		add(Recalled, v.GetRecalled())
		add(StolenNumber, len(v.GetStolenNumbers()) > 0)
		add(DisputeOpen, len(v.GetDisputes()) > 0)
		add(NumberContested, v.GetContested() && len(v.GetStolenNumbers()) == 0)
		add(Damaged, v.GetDamaged())
		found = append(found, OfNews(v.GetNews().GetCodes())...)
	}
	return List(found...)
}

// OfNews returns the concerns for the codes of a custodyv1.ItemNews.
func OfNews(codes []string) Concerns {
	var found []Concern
	for _, code := range codes {
		c := Concern{Code: Code(code)}
		if ground, ok := strings.CutPrefix(code, "upheld-"); ok {
			c = Concern{Code: DisputeUpheld, Ground: ground}
		} else if code == "disputed" {
			c.Code = DisputeOpen
		}
		found = append(found, c)
	}
	return List(found...)
}

// endsAtSale reports whether the entries end with a sale, and nothing shows that none followed.
func endsAtSale(item *provenance.Item) bool {
	piece := item.Outermost()
	if g := item.Graph(); g == nil || g.Whole || item.Stated && piece.Stated {
		return false
	}
	spans := piece.Spans
	return piece.Owner().Outside != nil || len(spans) > 1 && len(spans[len(spans)-2].Title) > 0 &&
		!spans[len(spans)-2].Title[0].Owner.Equal(piece.Owner())
}

// OfAdvisories returns the concerns of a node's advisories, for a reader without the entries.
func OfAdvisories(counted, unconfirmed []advisory.Advisory) Concerns {
	var found []Concern
	for _, a := range counted {
		found = append(found, ofAdvisory(a))
	}
	for _, a := range unconfirmed {
		c := ofAdvisory(a)
		c.Scope = Unconfirmed
		found = append(found, c)
	}
	return List(found...)
}

// Confirmed is the ground of a finding on related goods whose document its issuer has signed or confirmed. Summaries
// have that ground from version 4 on.
const Confirmed = "confirmed"

var (
	advisoryScopes = map[advisory.Scope]Scope{advisory.Related: Related, advisory.BehindMelt: BehindMelt}
	advisoryCodes  = map[advisory.Kind]Code{
		advisory.Withdrawn:     DocumentWithdrawn,
		advisory.Denied:        DocumentDenied,
		advisory.IssuerRevoked: IssuerRevoked,
		advisory.Recalled:      Recalled,
		advisory.StolenNumber:  StolenNumber,
		advisory.Reused:        DocumentReused,
	}
)

func ofAdvisory(a advisory.Advisory) Concern {
	c := Concern{Code: cmp.Or(advisoryCodes[a.Kind], Code("advisory-"+a.Kind.String())), Ground: string(a.Finding), Detail: a.Detail}
	switch {
	case a.Kind == advisory.Withdrawn && a.Finding == advisory.Forged:
		c = Concern{Code: DocumentForged}
	case a.Kind == advisory.Withdrawn && a.Finding == advisory.File:
		c.Code = DocumentForged
	case a.Finding == advisory.Dropped && a.Scope == advisory.Related: // the note is about no other goods
		c.Rank = Note
		return c
	case a.Kind != advisory.Contrary:
	case a.Finding == advisory.Nature:
		c = Concern{Code: NatureFound, Found: Finding{Nature: strings.ReplaceAll(a.Detail, "_", "-")}}
	case a.Finding == advisory.Producer:
		c = Concern{Code: OriginFound, Found: Finding{Producer: a.Detail}}
	case len(provenance.FoundCountries(a)) > 0:
		c = Concern{Code: OriginFound, Found: Finding{Countries: provenance.FoundCountries(a)}}
	default:
		c = Concern{Code: OriginFound, Found: Finding{Kind: strings.ReplaceAll(a.Detail, "_", "-")}}
	}
	if a.Confirmed {
		c.Ground = Confirmed
	}
	c.Scope = advisoryScopes[a.Scope]
	return c
}
