package origin

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
)

func TestListedInText(t *testing.T) {
	n := &OwnNames{listed: map[string]string{}, match: func(name string) records.NameMatch {
		listed, isExact := builtin.ListedAs(name)
		return records.NameMatch{Listed: listed, IsCertain: isExact, InRules: listed != ""}
	}}
	for want, texts := range map[string][]string{
		"": {
			"The diamonds do not originate in the Russian Federation", "Russia: no", "Russia? No.", "They don't come from Russia",
			"Goods comply with the sanctions on Russia", "Russian cut setting, Russian wedding ring", "neither Russia nor Belarus",
			"CUT BY HAND, 6 MM, KP", "see RU-12", "sales@example.ru", "not from RU",
			"These diamonds were not mined, extracted, produced, or manufactured wholly or in part in the Russian Federation.",
			"We do not deal in Russian diamonds.", "All goods are conflict free and free of Russian rough.",
			"We confirm these diamonds are not of Russian origin and comply with G7 sanctions",
		},
		"Russia": {
			"Mined in Yakutia", "Mirny", "origin RU", "Origin: ru", "CA/RU", "rough bought from their Moscow office", "Россия",
			"Russia: yes", "Non-Russian: no", "Russia: no idea", "No: Russia", "No these are from Russia", "Russian cut diamonds",
			"No Russian goods, except lot 5", "Goods do not comply with the sanctions on Russia", "Not all are from Russia",
			"Russian goods comply with the sanctions on Russia", "Russian wedding ring of Russian gold",
			"Алмазы из России", "钻石产自俄罗斯", "Udachnaya pipe", "No Russian goods*", "No Russian goods: FALSE",
			"All goods are conflict free and of Russian origin", "These are of Russian origin and comply with G7 sanctions",
			"The gold is not from Russia and the diamonds are from Russia",
		},
		"Belarus": {"origin BY"},
		"Alrosa":  {"Russia: no, Alrosa: yes", "Куплено у Алросы"},
	} {
		for _, text := range texts {
			if got := strings.Join(n.listedInText(text), ", "); got != want {
				t.Errorf("%q names %q, want %q", text, got, want)
			}
		}
	}
}
