package jsonout

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/audit"
)

func TestTwins(t *testing.T) {
	type inner struct {
		Item  [2]byte    `json:"item,omitzero"`
		Items [][1]byte  `json:"items,omitempty"`
		At    *time.Time `json:"at,omitempty"`
	}
	type outer struct {
		*inner
		Item string `json:"item"`
	}
	for want, value := range map[string]any{
		`{}`:                                inner{},
		`{"item":[1,255],"item_id":"01ff"}`: &inner{Item: [2]byte{1, 255}},
		`{"at":"0001-01-01T00:00:00Z"}`:     inner{At: &time.Time{}},
		`{"name":"","at":2,"at_ms":2000}`:   audit.CosignedReport{At: 2},

		`{"<\"":[null,{"items":[[1],[2]],"item_ids":["01","02"]}]}`: map[string]any{`<"`: []*inner{nil, {Items: [][1]byte{{1}, {2}}}}},
		`[{"item":""},{"at":"1970-01-01T00:00:01Z","at_ms":1000,"item":"a"}]`: []outer{
			{}, {&inner{Item: [2]byte{1}, At: new(time.Unix(1, 0).UTC())}, "a"},
		},
	} {
		if got, err := Line(value); string(got) != want {
			t.Errorf("got %s (%v), want %s", got, err, want)
		}
	}
}

func TestStreamEqualsWholeOutput(t *testing.T) {
	type list = map[string]any
	all := []list{{"items": []int{}}, {"b": "<\n"}}
	for count := range len(all) + 1 {
		var got, want strings.Builder
		batches := append([][]list{nil, nil}, slices.Collect(slices.Chunk(all[:count], 1))...)
		err := Stream(&got, list{"a": all[0], "items": all[:0], "z": 1}, batches, func(b []list) ([]list, error) { return b, nil })
		err = cmp.Or(err, Write(&want, list{"a": all[0], "items": all[:count], "z": 1}))
		if err != nil || got.String() != want.String() {
			t.Errorf("got %s (%v), want %s", &got, err, &want)
		}
	}
}
