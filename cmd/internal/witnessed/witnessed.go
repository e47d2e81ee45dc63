// Package witnessed presents what a node says about its outside witnesses, for custody, custodyd and the association app.
package witnessed

import (
	"fmt"
	"slices"
	"strings"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Witness is one witness in a node's configuration. It has no key, because dealers must get that from the witness.
type Witness struct {
	Name     string `json:"name"`
	Cosigned bool   `json:"cosigned"` // the node's last final checkpoint has the witness's signature
}

// List is the witnesses of one node.
type List []Witness

// Of returns the witnesses in a node's status.
func Of(status *custodyv1.GetStatusResponse) (list List) {
	for _, w := range status.GetWitnesses() {
		list = append(list, Witness{Name: w.Name, Cosigned: w.Cosigned})
	}
	return list
}

// Complete reports whether every witness has cosigned.
func (l List) Complete() bool {
	return !slices.ContainsFunc(l, func(w Witness) bool { return !w.Cosigned })
}

// String says which witnesses have cosigned, such as `witnessed by "audit.example.org"`. A node chooses the names, so they are quoted.
func (l List) String() string {
	var parts []string
	for _, w := range l {
		part := fmt.Sprintf("witnessed by %.100q", w.Name)
		if !w.Cosigned {
			part = "not " + part
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}
