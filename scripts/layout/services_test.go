package layout

import (
	"go/types"
	"strings"
	"testing"
)

// methodsMax is the most methods that a type below package shop may declare. A service that needs more has several jobs.
const methodsMax = 80

func TestServicesHaveOneJob(t *testing.T) {
	counted := 0
	for _, p := range loadClient(t).packages {
		if !strings.HasPrefix(p.Path()+"/", module+"/"+clientRoot+"shop/") {
			continue
		}
		for _, name := range p.Scope().Names() {
			declared, isType := p.Scope().Lookup(name).(*types.TypeName)
			if !isType {
				continue
			}
			named, hasMethods := declared.Type().(*types.Named)
			if !hasMethods {
				continue
			}
			counted += named.NumMethods()
			if named.NumMethods() > methodsMax {
				t.Errorf("%s.%s has %d methods, and may have %d; give one of its jobs a type of its own",
					p.Name(), name, named.NumMethods(), methodsMax)
			}
		}
	}
	if counted == 0 {
		t.Error("no methods were found below package shop")
	}
}
