package telling

import (
	"encoding/json"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// ScriptTable returns the ranks and words of concerns for the check page's script. Its form may change.
func ScriptTable() json.RawMessage {
	codes := map[summary.Code]any{}
	for order, code := range summary.Codes() {
		w := wordings[code]
		codes[code] = map[string]any{"order": order, "rank": code.Rank(), "label": w.label, "text": w.text, "cases": w.cases}
	}
	grounds := map[string]string{}
	for ground, word := range groundWords {
		grounds[vocabulary.Value(ground)] = word
	}
	table, _ := json.Marshal(map[string]any{"codes": codes, "scopes": scopeFormats, "grounds": grounds}) // of strings and numbers
	return table
}
