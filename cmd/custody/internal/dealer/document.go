package dealer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SupplierPublished is the code of the warning that a commercial document names a supplier.
const SupplierPublished fault.Code = "supplier-published"

// Document is a paper about an item. The ledger gets its hash, never its content.
type Document struct {
	Kind   custodyv1.DocumentKind
	SHA256 []byte
	// Claims are what it supports: "origin" at the highest level for its kind, or "origin:documented".
	Claims              []string
	Own                 bool // the business issued it
	Issuer, Number      string
	Country             string // of the issuing authority, by name or code
	IssuedMs, ExpiresMs uint64 // as parse.DayStart and parse.DayEnd return them

	Countries       string // of mining, by name or code: BW/ZA
	Producer        string
	Quantity, Drawn *custodyv1.Portion // all that it covers, and this item's part
	FoundCount      uint32             // pieces that are of FoundNature
	FoundNature     custodyv1.Nature
	Treatments      *custodyv1.Treatments
}

// PlanDocument plans the attestation of a document.
func (s *Service) PlanDocument(ctx context.Context, t Target, d Document) (*Plan, error) {
	claims, err := d.ParseClaims()
	if err != nil {
		return nil, err
	}
	if len(d.SHA256) != sha256.Size {
		return nil, fault.New(fault.Missing, "file", "the document is missing: choose its file")
	}
	p, err := s.newPlanAbout(ctx, t)
	if err != nil {
		return nil, err
	}
	body := &custodyv1.Attest{
		Item: t.Item[:], Kind: d.Kind, DocumentSha256: d.SHA256, Claims: claims,
		Own: d.Own, Issuer: d.Issuer, Number: d.Number, Country: p.country("country", d.Country),
		IssuedMs: d.IssuedMs, ExpiresMs: d.ExpiresMs, Producer: d.Producer, Quantity: d.Quantity, Drawn: d.Drawn,
		FoundCount: d.FoundCount, FoundNature: d.FoundNature, Treatments: proto.CloneOf(d.Treatments),
	}
	if d.Countries != "" {
		for name := range strings.SplitSeq(d.Countries, "/") {
			body.Countries = append(body.Countries, p.country("countries", name))
		}
		slices.Sort(body.Countries)
	}
	p.body = body
	p.checkDrawn(d)
	kind := strings.ReplaceAll(words.Of(d.Kind), "-", " ")
	p.say("File the "+kind+" about", "Filed the "+kind+" about", "for", format.ClaimsText(claims))
	if published := words.Join(", ", d.Issuer, d.Number); vocabulary.IsCommercial(d.Kind) && published != "" {
		p.warn(Warning{Code: SupplierPublished, Field: "issuer", Routine: true, Message: fmt.Sprintf(
			"This publishes %q on the ledger, for good. Every association, every later owner and whoever downloads "+
				"the record behind a QR code can read it. To keep a supplier private, leave out this document.", published)})
	}
	return p, s.fitRules(ctx, body)
}

// checkDrawn sets the obstacle if the goods take more of a document than they weigh, or than it covers.
func (p *Plan) checkDrawn(d Document) {
	matter := p.Line.View.GetMatter()
	drawn := d.Drawn.GetMicrograms()
	weight := func(micrograms uint64) string { return telling.Weight(micrograms, matter.GetMaterial()) }
	switch own := matter.GetMicrograms(); {
	case d.Quantity != nil && drawn > d.Quantity.Micrograms:
		p.refuse(ledger.FormInvalid, fault.New(fault.Invalid, "drawn",
			"the whole document covers only %s: type that weight or less", weight(d.Quantity.Micrograms)))
	case own > 0 && drawn > own:
		p.refuse(ledger.PaperMismatch, fault.New(fault.Invalid, "drawn",
			"these goods weigh %s, not %s: check that the document is theirs, and type %[1]s or less", weight(own), weight(drawn)))
	}
}

// ParseClaims returns the claims with their levels, in the ledger's order.
func (d Document) ParseClaims() (claims []*custodyv1.ClaimMade, err error) {
	if len(d.Claims) == 0 {
		return nil, fault.New(fault.Missing, "claims", "say what the document bears out")
	}
	for _, text := range d.Claims {
		name, levelText, hasLevel := strings.Cut(text, ":")
		claim, err := words.Parse[custodyv1.Claim](name)
		if err != nil {
			return nil, fault.At("claims", err)
		}
		level := vocabulary.HighestOf(d.Kind, claim, d.Own)
		if hasLevel {
			if level, err = words.Parse[custodyv1.Evidence](levelText); err != nil {
				return nil, fault.At("claims", err)
			}
		}
		if level == 0 {
			return nil, fault.New(fault.Invalid, "claims", "%s: this %s cannot bear that out; leave it out", text, words.Of(d.Kind))
		}
		claims = append(claims, &custodyv1.ClaimMade{Claim: claim, Level: level})
	}
	slices.SortFunc(claims, func(x, y *custodyv1.ClaimMade) int { return cmp.Compare(x.Claim, y.Claim) })
	return claims, nil
}

const theftCheckTimeout = 5 * time.Second

// TheftWarning returns a warning if an item has the number of stolen goods, as it may once a document is filed.
// It returns "" if not, or if no node shows the item.
func (s *Service) TheftWarning(ctx context.Context, item ledger.ItemID) string {
	ctx, cancel := context.WithTimeout(ctx, theftCheckTimeout)
	defer cancel()
	response, _ := s.Client.GetItem(ctx, item, client.Linearizable)
	if len(response.GetItem().GetStolenNumbers()) == 0 {
		return ""
	}
	return "goods with the same number are reported stolen; call your association before you sell yours"
}

// DocumentWithdrawal takes an attestation back.
type DocumentWithdrawal struct {
	Attestation ledger.EventID
	Reason      custodyv1.AttestWithdrawReason
	Attestor    ledger.PartyID // zero unless an association acts for its member
}

// PlanDocumentWithdrawal plans the withdrawal of an attestation.
func (s *Service) PlanDocumentWithdrawal(ctx context.Context, t Target, w DocumentWithdrawal) (*Plan, error) {
	p, err := s.newPlanAbout(ctx, t)
	if err != nil {
		return nil, err
	}
	p.say("Take back an attestation of", "Took back an attestation of")
	p.Text += " Whatever relied on it shows that."
	body := &custodyv1.AttestWithdraw{Item: t.Item[:], Attestation: w.Attestation[:], Reason: w.Reason}
	if w.Attestor != (ledger.PartyID{}) {
		body.Attestor = w.Attestor[:]
	}
	p.body = body
	return p, nil
}
