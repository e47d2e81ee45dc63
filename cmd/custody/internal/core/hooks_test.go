package core_test

import (
	"reflect"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
)

func TestConnectRefusesEachMissingHook(t *testing.T) {
	connects := func(missing string) (ok bool) {
		var hooks core.Hooks
		for field, value := range reflect.ValueOf(&hooks).Elem().Fields() {
			if field.Name != missing {
				value.Set(reflect.MakeFunc(field.Type, nil))
			}
		}
		defer func() { ok = recover() == nil }()
		(&core.Core{Business: new(business.Business)}).Connect(hooks)
		return
	}
	if !connects("") {
		t.Error("Connect refuses complete hooks")
	}
	for field := range reflect.TypeFor[core.Hooks]().Fields() {
		if connects(field.Name) {
			t.Errorf("Connect accepts hooks without %s", field.Name)
		}
	}
}
