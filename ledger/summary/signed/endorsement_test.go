package signed

import (
	"errors"
	"slices"
	"testing"
)

func FuzzRunParse(f *testing.F) {
	run := Declarant{}.Runs(make([]Subject, 2))[0]
	f.Add(run.Payload(Moment{Size: 9}, []Relation{Owner, Outdated}))
	f.Add(run.Payload(Moment{}, []Relation{Owner, Outdated + 1}))
	f.Fuzz(func(t *testing.T, payload []byte) {
		_, relations, err := run.Parse(payload)
		if err == nil && (len(relations) != 2 || slices.Max(relations) > Outdated) {
			t.Errorf("accepted %v", relations)
		}
		if err != nil && !errors.Is(err, ErrEndorsement) {
			t.Error(err)
		}
	})
}
