package declaration

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/telling"
)

// facts are the fields of declaration.json that SPEC.md 23.5 defines. All others are presentation.
// A new or changed fact needs a new format, since issued archives lack it.
type facts struct {
	Format, Fingerprint, Ledger, Basis string

	ProofDay  string `json:"proof_day"`
	Signed    bool
	Declarant struct{ Party, For string }
	Counts    countFacts
	Totals    unordered[totalFacts]
	Refiners  unordered[refinerFacts] `json:"gold_refiners"`
	Concerns  unordered[itemConcernFacts]
	Items     unordered[itemFacts]
}

type countFacts struct {
	Items, Materials, Unweighed int

	Unknown  int `json:"unknown_origin"`
	Disputed int `json:"disputed_origin"`
}

type concernFacts struct {
	Code, Rank, Scope string
	Part              int
	Found             struct{ Countries unordered[string] }
}

type itemConcernFacts struct {
	Item string
	concernFacts
}

type massFacts struct{ Micrograms, Unweighed uint64 }

type lineFacts struct {
	Code      string            `json:"material_code"`
	Kind      string            `json:"origin_kind"`
	Countries unordered[string] `json:"possible_countries"`
	Others    unordered[string] `json:"other_countries"`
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

type itemFacts struct {
	Item      string
	Mass      massFacts
	Count     uint32
	Portion   bool
	Concerns  unordered[concernFacts]
	Route     routeFacts
	Materials []materialFacts
	Reports   []PartReports `json:",omitempty"`
}

type routeFacts struct {
	Processed  unordered[string] `json:"processed_in"`
	Customs    unordered[string] `json:"customs_origin"`
	Exported   unordered[string] `json:"exported_from"`
	Imported   unordered[string] `json:"imported_to"`
	Businesses unordered[string] `json:"businesses_in"`
	Replaced   unordered[string]
}

type materialFacts struct {
	lineFacts
	Alloying                bool
	Mine, Producer, Refiner string
	RefinerID               string `json:"refiner_id"`
	Treatments              unordered[string]
	Evidence, Basis         string
}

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

// dropOmittedNames clears on both sides each mine and producer that is not claimed, since releases differ in the
// placeholders, such as "n/a", that they leave out.
func dropOmittedNames(claimed, own *facts) {
	byItem := map[string][]materialFacts{}
	for _, item := range own.Items {
		byItem[item.Item] = item.Materials
	}
	drop := func(claimed, own *string) {
		if telling.Named(*claimed) == "" {
			*claimed = ""
			*own = ""
		}
	}
	for _, item := range claimed.Items {
		got, want := item.Materials, byItem[item.Item]
		for i := range min(len(got), len(want)) {
			drop(&got[i].Mine, &want[i].Mine)
			drop(&got[i].Producer, &want[i].Producer)
		}
	}
}

func compareFacts(claimedFile, ownFile []byte) error {
	// Values are counted first, since a short text can decode to a long list.
	if comma := []byte(","); bytes.Count(claimedFile, comma) > 4*bytes.Count(ownFile, comma)+100_000 {
		return errors.New("has many more values than the proof gives")
	}
	var claimed, own facts
	if err := decodeJSON(claimedFile, &claimed); err != nil {
		return fmt.Errorf("cannot be read: %w", err)
	}
	if err := json.Unmarshal(ownFile, &own); err != nil {
		return fmt.Errorf("cannot be computed: %w", err)
	}
	dropOmittedNames(&claimed, &own)
	got, _ := json.Marshal(claimed) // of strings and numbers
	want, _ := json.Marshal(own)
	if !bytes.Equal(got, want) {
		return differs("a fact", got, want)
	}
	return nil
}
