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
	gaps := map[string]string{"": Gap(""), summary.GapMissing: Gap(summary.GapMissing), summary.GapOutside: Gap(summary.GapOutside)}
	table, _ := json.Marshal(map[string]any{ // of strings and numbers
		"codes": codes, "scopes": scopeFormats, "grounds": grounds, "past": pastText, "fields": fieldWords, "gaps": gaps,
		"ways": viaFormats, "late_past": latePastText, "lacks_late_news": LacksLateNews,
		"first_recorder": Recorder, "restated": restatedFormat, "stone_changed": stoneChangedFormat, "repeats_max": repeatsMax,
		"restated_record": restatedRecordFormat, "placeholders": placeholders, "role_words": roleWords,
		"alloy_recorded_as": AlloyRecordedAs, "possibly_plating": PossiblyPlating,
		"calm": map[string]any{
			"gain_percent": calmGainPercent, "documents": calmDocuments, "not_common_gems": notCommonGems, "scales": gradeScales,
		},
	})
	return table
}
