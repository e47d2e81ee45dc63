package builtin

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ScriptTable returns what the check page's script needs to compute Listings. Its form may change.
func ScriptTable() json.RawMessage {
	var rules []map[string]any
	for _, r := range parsed().Rules {
		// Many rules differ only in their days and sizes, which a listing ignores.
		rule := listingFields(r)
		if !slices.ContainsFunc(rules, func(other map[string]any) bool { return reflect.DeepEqual(other, rule) }) {
			rules = append(rules, rule)
		}
	}
	table, _ := json.Marshal(map[string]any{"rules": rules, "names": screen.NameTable()}) // of strings and numbers
	return table
}

// FlagTable returns what the TypeScript package needs to compute Flags. Its form may change.
func FlagTable() json.RawMessage {
	homes := map[string]any{}
	for name, countries := range countriesOf {
		var rules []map[string]any
		producers := []string{}
		for _, r := range Policy(name).Rules {
			producers = append(producers, r.Producers...)
			if !r.Inconclusive {
				rules = append(rules, flagFields(r))
			}
		}
		homes[name] = map[string]any{"countries": countries, "rules": rules, "producers": producers}
	}
	table, _ := json.Marshal(homes) // of strings and numbers
	return table
}

func listingFields(r screen.Rule) map[string]any {
	return map[string]any{
		"materials": scriptNames(r.Materials), "metals": scriptNames(r.Metals), "species": list(r.Species), "only_from": list(r.OnlyFrom),
		"mined_in": list(r.MinedIn), "party_countries": list(r.PartyCountries), "exported_from": list(r.ExportedFrom),
		"processed_in": list(r.ProcessedIn), "customs_origin": list(r.CustomsOrigin), "mines": list(r.Mines), "producers": list(r.Producers),
	}
}

// flagFields has only what the built-in rules use, which a test checks.
func flagFields(r screen.Rule) map[string]any {
	exempt := []map[string]any{}
	for _, e := range r.Exempt {
		levels := slices.DeleteFunc(vocabulary.Choices[custodyv1.Evidence](), func(level custodyv1.Evidence) bool { return level < e.Located.Evidence })
		exempt = append(exempt, map[string]any{
			"not_in": list(e.Located.NotIn), "before": e.Located.Before, "levels": scriptNames(levels), "signed": e.Located.Signed,
		})
	}
	var owned []custodyv1.StateOwnership
	for share := r.StateOwned; share != 0 && share <= custodyv1.StateOwnership_STATE_OWNERSHIP_MAJORITY; share++ {
		owned = append(owned, share)
	}
	fields := listingFields(r)
	fields["id"], fields["because"] = r.ID, strings.TrimSpace(r.Because)
	fields["from"], fields["size_from"] = r.From, r.SizeFrom
	fields["natures"], fields["stages"] = scriptNames(r.Natures), scriptNames(r.Stages)
	fields["loose"], fields["jewelry"] = r.Set != screen.Jewelry, r.Set != screen.Loose
	fields["hs"], fields["not_hs"] = list(r.HS), list(r.NotHS)
	fields["state_owned"], fields["exempt"] = scriptNames(owned), exempt
	return fields
}

// list never returns nil, because the scripts expect no null.
func list(values []string) []string { return append([]string{}, values...) }

func scriptNames[E protoreflect.Enum](values []E) []string {
	names := []string{}
	for _, value := range values {
		name := vocabulary.Name(value.Descriptor().Values().ByNumber(value.Number()))
		names = append(names, strings.ReplaceAll(name, "-", "_"))
	}
	return names
}
