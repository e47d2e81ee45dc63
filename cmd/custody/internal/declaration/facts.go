package declaration

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// facts are the fields of declaration.json that every release must compute alike. All others are wording.
//
// A field becomes a fact by being named here; TestEveryFieldIsFactOrWording demands the choice. Once manifestFormat
// is released, a new or changed fact needs a new format, since issued archives lack it.
type facts struct {
	Format, Fingerprint, Ledger string
	LedgerName                  string `json:"ledger_name"`
	Size                        uint64
	ProofDay                    string `json:"proof_day"`
	Unadvised                   int    `json:"advisories_not_checked"`
	Unsummarized                int    `json:"summaries_not_checked"`
	Basis                       string
	Signed                      bool
	Declarant                   Heading
	Counts                      Counts
	Totals                      unordered[totalFacts]
	Refiners                    []refinerFacts `json:"gold_refiners"`
	Suppliers                   []supplierFacts
	Gaps, Warnings              causeFacts
	Concerns                    unordered[itemConcernFacts]
	Statements                  unordered[statementFacts]
	Items                       []itemFacts
}

type itemConcernFacts struct {
	Item string
	summary.Concern
}

type massFacts struct{ Micrograms, Unweighed uint64 }

type lineFacts struct {
	Code      string   `json:"material_code"`
	Kind      string   `json:"origin_kind"`
	Countries []string `json:"possible_countries"`
	Others    []string `json:"other_countries"`
	Disputed  bool
	Mass      massFacts
}

type totalFacts struct {
	lineFacts
	Lines int
}

type refinerFacts struct {
	Name, ID string
	Lines    int
	Mass     massFacts
}

type supplierFacts struct {
	Name, Answer        string
	Materials, Answered int
	Disputed            int `json:"disputed_origin"`
	Unknown             int `json:"unknown_origin"`
}

type statementFacts struct {
	Kind     string
	Items    []string
	Mass     massFacts
	Warnings causeFacts
}

type itemFacts struct {
	Item, Label      string
	Own              OwnItem `json:"own_word"`
	Mass             massFacts
	HSCode           string `json:"hs_code"`
	Concerns         unordered[summary.Concern]
	Route            summary.Route
	Current, Portion bool
	Count            uint32
	Materials        []materialFacts
}

type materialFacts struct {
	lineFacts
	Of                 string
	Line               int `json:"bill_line"`
	Alloying, Unlisted bool
	Mine, Producer     nameFact
	Refiner            string
	RefinerID          string   `json:"refiner_id"`
	RefinedBy          []string `json:"refined_by"`
	Treatments         []string
	ReportedOn         string `json:"reported_on"`
	Evidence, Basis    string
	Issuers            []issuerFacts
	Documents          []uint64 `json:"document_entries"`
	Answered           bool     `json:"supplier_answered"`
	Chains             [][]stepFacts
	Bought             []Purchase `json:"bought_from"`
	MoreLots           int        `json:"more_lots"`
}

type issuerFacts struct {
	Party, Name  string
	Associations []string `json:"accredited_by"`
}

type stepFacts struct {
	Party, Since  string
	Role, Country string
	Pooled        []summary.Owner
	Earlier       *summary.Earlier `json:"supplier_word,omitempty"`
	Entry         uint64
	Gap           bool
	Own           struct{ Invoice, Day string } `json:"own_word"`
}

// nameFact is empty for a placeholder such as "n/a", of which an earlier release may have known fewer.
type nameFact string

func (n nameFact) MarshalText() ([]byte, error) { return []byte(telling.Named(string(n))), nil }

// unordered is a list whose order is no fact.
type unordered[T any] []T

func (list unordered[T]) MarshalJSON() (_ []byte, err error) {
	encoded := make([][]byte, len(list))
	for i, element := range list {
		if encoded[i], err = json.Marshal(element); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(encoded, bytes.Compare)
	return fmt.Appendf(nil, "[%s]", bytes.Join(encoded, []byte(","))), nil
}

// causeFacts says which items have which kind of cause, however sentences divide them.
type causeFacts []causeFact

type causeFact struct {
	causeKind
	Items []string
}

type causeKind struct{ Code, Rank string }

func (list causeFacts) MarshalJSON() ([]byte, error) {
	byKind := map[causeKind][]string{}
	for _, c := range list {
		byKind[c.causeKind] = append(byKind[c.causeKind], c.Items...)
	}
	var merged unordered[causeFact]
	for kind, items := range byKind {
		slices.Sort(items)
		merged = append(merged, causeFact{kind, slices.Compact(items)})
	}
	return merged.MarshalJSON()
}

// factsOf returns the facts of a declaration.json in a canonical form.
func factsOf(file []byte) ([]byte, error) {
	var f facts
	if err := json.Unmarshal(file, &f); err != nil {
		return nil, err
	}
	return json.Marshal(f)
}

func compareFacts(claimed, own []byte) error {
	// Values are counted first, since a short text can decode to a long list.
	if comma := []byte(","); bytes.Count(claimed, comma) > 2*bytes.Count(own, comma)+1000 {
		return errors.New("has many more values than the proof gives")
	}
	got, err := factsOf(claimed)
	if err != nil {
		return fmt.Errorf("cannot be read: %w", err)
	}
	want, err := factsOf(own)
	if err != nil {
		return fmt.Errorf("cannot be computed: %w", err)
	}
	if !bytes.Equal(got, want) {
		return differs("a fact", got, want)
	}
	return nil
}
