package book

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Correction is the business's own word on a value that the ledger does not let it change. It holds for the item and for
// all that is made of it, while their record has the value Was. If Now is the same, it confirms the record.
type Correction struct {
	summary.Change
	// Line is the stable number of the line whose fineness or weight it is, or 0.
	Line uint32 `json:"line,omitzero"`
	// Size is that of the ledger at the time. Whoever bought the goods before was not told.
	Size uint64 `json:"size"`
	// From is the sender of the goods, if the correction is its word.
	From ledger.PartyID `json:"from,omitzero"`
}

// Note returns the note that keeps the correction of an item.
func (c Correction) Note(item ledger.ItemID) Note {
	subject := fmt.Sprint(item, " ", c.Of, " ", c.Field, " ", c.Was)
	if c.Line > 0 {
		subject += fmt.Sprint(" ", c.Line)
	}
	return corrected.Note(subject, c)
}

// Figure is a corrected fineness or weight of a line, or of loose goods for line 0. Without a new fineness, that is
// not known; without a new weight, the part is not there.
type Figure struct {
	Item ledger.ItemID `json:"item,omitzero"`
	Line uint32        `json:"line,omitzero"`
	summary.Change
}

// Corrections returns them by item.
func (b *Book) Corrections() (map[ledger.ItemID][]Correction, error) {
	notes, err := corrected.All(b)
	all := map[ledger.ItemID][]Correction{}
	for subject, c := range notes {
		id, _, _ := strings.Cut(subject, " ")
		if item, err := ledger.ParseItemID(id); err == nil {
			all[item] = append(all[item], c)
		}
	}
	return all, err
}

// IsOnRecord reports whether an edit kept a correction that a later fix has put on the ledger.
func (b *Book) IsOnRecord(e Edit) (bool, error) {
	var kept Correction
	if e.Slot.Kind != corrected.Kind() || json.Unmarshal([]byte(e.Now), &kept) != nil {
		return false, nil
	}
	item, _, _ := strings.Cut(e.Slot.Subject, " ")
	var sizeAtFix uint64
	found, err := b.decodeNote(CorrectionsRecorded.Kind(), item, &sizeAtFix)
	return found && kept.Size <= sizeAtFix && kept.Now != kept.Was, err
}
