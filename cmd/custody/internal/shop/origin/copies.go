package origin

import (
	"bytes"
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	confirmed = custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED
	denied    = custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED
)

// FiledCopy is a document that somebody filed in the name of the business, an accredited issuer.
type FiledCopy struct {
	Event  string `json:"event"`
	Kind   string `json:"kind"`
	Number string `json:"number,omitempty"`
	SHA256 string `json:"sha256"`
	States string `json:"states,omitempty"` // what its filer says that it finds
	// Answer is "confirmed" or "denied"; empty while it waits.
	Answer string `json:"answer,omitempty"`
	// Why says why the issuer's records gave no answer, although they have its number.
	Why string `json:"why_not_answered,omitempty"`

	client.Copy `json:"-"`
}

// Copies returns the copies that name the business as their issuer. They say nothing of who filed them or has the goods.
func (s *Documents) Copies(ctx context.Context) ([]FiledCopy, error) {
	if _, err := s.ownAccreditation(ctx); err != nil {
		return nil, err
	}
	copies, err := s.core.Client.Copies(ctx)
	list := []FiledCopy{}
	for _, c := range copies {
		d := c.Document
		list = append(list, FiledCopy{
			Event: c.Event.String(), Kind: words.Of(d.Kind), Number: d.Number, SHA256: hex.EncodeToString(d.DocumentSha256),
			States: words.Join("; ", words.After("countries ", strings.Join(d.Countries, "/")),
				otherFindings(d)), Answer: telling.Declared(c.Outcome), Copy: c,
		})
	}
	return list, err
}

// otherFindings words what a filer typed beside number and countries, which no file's hash bears out.
func otherFindings(d *custodyv1.Attest) string {
	var found, quantity string
	if d.FoundCount > 0 {
		found = telling.Count(int(d.FoundCount), "piece") + " " + vocabulary.Word(d.FoundNature)
	}
	if d.Quantity != nil {
		quantity = "covers " + format.Portion(d.Quantity)
	}
	source := rules.Source{Producer: d.Producer, Refiner: d.Refiner, RefinerID: d.RefinerId}
	if len(d.Countries) == 0 || d.OriginKind != custodyv1.OriginKind_ORIGIN_KIND_MINED {
		source.Kind = d.OriginKind
	}
	return words.Join("; ", telling.Names{}.Source(source), found, quantity,
		words.After("treatments: ", telling.TreatmentWords(d.Treatments.GetCodes())))
}

// IssuerRecord is one row of an issuer's own records.
type IssuerRecord struct {
	Event     ledger.EventID // of one copy that the issuer has looked at; zero for all copies with the Number
	Number    string         // as DocumentNumber returns it
	SHA256    []byte         // of the file; nil for any
	Countries []string       // that the document names, ascending
	Outcome   custodyv1.ReviewOutcome
}

// Judge returns the copies that the records answer anew, with that answer, and those that still wait. Only a record
// that names its event changes an earlier answer.
func Judge(copies []FiledCopy, records []IssuerRecord) (answered, waiting []FiledCopy) {
	byEvent, byNumber := map[ledger.EventID][]IssuerRecord{}, map[string][]IssuerRecord{}
	for _, r := range records {
		if r.Event != (ledger.EventID{}) {
			byEvent[r.Event] = append(byEvent[r.Event], r)
		} else if r.Number != "" {
			byNumber[r.Number] = append(byNumber[r.Number], r)
		}
	}
	shared := sharedNumbers(copies)
	for _, c := range copies {
		own := byEvent[c.Copy.Event]
		if own == nil && c.Outcome == 0 {
			own = byNumber[c.Number]
		}
		switch outcome, why := verdictOn(c.Document, own, shared[c.Number]); {
		case outcome != 0 && outcome != c.Outcome:
			c.Outcome, c.Answer = outcome, vocabulary.Word(outcome)
			answered = append(answered, c)
		case c.Outcome == 0:
			c.Why = why
			waiting = append(waiting, c)
		}
	}
	return answered, waiting
}

// sharedNumbers returns the numbers that were filed with several files or on several items.
func sharedNumbers(copies []FiledCopy) map[string]bool {
	first, shared := map[string]*custodyv1.Attest{}, map[string]bool{}
	for _, c := range copies {
		if d := first[c.Number]; d == nil {
			first[c.Number] = c.Document
		} else if !bytes.Equal(d.DocumentSha256, c.Document.DocumentSha256) || !bytes.Equal(d.Item, c.Document.Item) {
			shared[c.Number] = true
		}
	}
	return shared
}

// verdictOn never guesses: a copy that differs from a record waits, since it may be a new scan or a typing error.
func verdictOn(d *custodyv1.Attest, records []IssuerRecord, shared bool) (outcome custodyv1.ReviewOutcome, why string) {
	for _, r := range records {
		byNumber := r.Event == ledger.EventID{}
		switch {
		case byNumber && r.SHA256 != nil && !bytes.Equal(r.SHA256, d.DocumentSha256):
			why = "it is another file than yours"
		case byNumber && r.SHA256 == nil && shared:
			why = "its number was filed with several files or on several stones, so your row needs the sha256 or the event"
		case byNumber && r.Outcome == confirmed && len(d.Countries) > 0 && !slices.Equal(d.Countries, r.Countries):
			why = "your record does not have the countries that it states"
		case byNumber && r.Outcome == confirmed && otherFindings(d) != "":
			why = "it states more than your record has"
		case outcome != 0 && outcome != r.Outcome:
			return 0, "your records both confirm and deny it"
		default:
			outcome = r.Outcome
		}
	}
	return outcome, why
}

// AnswerRounds divides the copies that Judge answered so that no round names an item twice, which Execute refuses.
func AnswerRounds(answered []FiledCopy) (rounds [][]FiledCopy) {
	seen := map[string]int{}
	for _, c := range answered {
		n := seen[string(c.Document.Item)]
		if seen[string(c.Document.Item)]++; n == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[n] = append(rounds[n], c)
	}
	return rounds
}

// PlanAnswers plans one review for each copy of a round.
func (s *Documents) PlanAnswers(ctx context.Context, answered []FiledCopy) (plans []*planning.Plan, err error) {
	for _, c := range answered {
		p, err := s.core.StartPlanAbout(ctx, stock.Target{Item: wire.ItemID(c.Document.Item)})
		if err != nil {
			return nil, err
		}
		p.SetBody(&custodyv1.AttestReview{Item: c.Document.Item, Attestation: c.Copy.Event[:], Outcome: c.Outcome})
		p.Title = words.Join(" ", "Answer the", vocabulary.Word(c.Document.Kind), c.Number)
		p.Text = words.Join(" ", telling.Capital(c.Answer), "the", vocabulary.Word(c.Document.Kind), c.Number) + "."
		plans = append(plans, p)
	}
	return plans, nil
}
