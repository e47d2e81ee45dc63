package cli

import (
	"cmp"
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type accreditationResult struct {
	Name         string   `json:"name"`
	Kinds        []string `json:"kinds"`
	Associations []string `json:"associations"` // names
	Since        uint64   `json:"since_index"`
	Revoked      uint64   `json:"revoked_index,omitempty"`
	ForCause     bool     `json:"for_cause,omitempty"`
}

func newAccreditationResult(v *custodyv1.AccreditationView, members client.Members) *accreditationResult {
	if v == nil {
		return nil
	}
	r := &accreditationResult{Name: v.Name, Since: v.SinceIndex, Revoked: v.RevokedIndex, ForCause: v.ForCause}
	for _, kind := range v.Kinds {
		r.Kinds = append(r.Kinds, words.Of(kind))
	}
	for _, id := range v.Associations {
		association, _ := members.Association(format.Party(id))
		r.Associations = append(r.Associations, cmp.Or(association.Name, format.Party(id)))
	}
	return r
}

func (r *accreditationResult) write(w io.Writer) {
	label := "accredited"
	if r.Revoked != 0 {
		label = "was accredited"
	}
	fmt.Fprintf(w, "  %-14s as %s, for %s, by %s\n", label, words.OneLine(r.Name), telling.List(r.Kinds, "and"), telling.List(r.Associations, "and"))
	switch {
	case r.ForCause:
		fmt.Fprintf(w, "  revoked        for cause, entry %d: its earlier documents are in doubt\n", r.Revoked)
	case r.Revoked != 0:
		fmt.Fprintf(w, "  revoked        entry %d\n", r.Revoked)
	}
}
