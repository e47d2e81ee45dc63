package orderfile

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	_ "time/tzdata" // Windows has no database of zones

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// OwnZone answers AskZone for the shop's own time zone.
const OwnZone = "local"

// LoadZone returns the time zone with a name such as UTC, -05:00 or America/New_York, or nil.
func LoadZone(name string) *time.Location {
	if !strings.Contains(name, "/") {
		return parse.Zone(name)
	}
	zone, _ := time.LoadLocation(name) // nil after an error
	return zone
}

// zoneName returns what a row or a header says of the time zone, or "".
func (r *reader) zoneName(row record) string {
	return fmt.Sprintf("%.*s", keyBytesMax, cmp.Or(r.cell(row, colZone), r.unit(colTime).zone, r.unit(colDay).zone))
}

var zoneAfterClock = lazyregexp.New(`^(.*\d:\d\d(?:\.\d+)?(?: ?[AaPp]\.?[Mm]\.?)?) +(?:\((\pL[\pL_/ -]{1,60})\)|(\pL[\pL_/ &()-]{1,60}))$`)

// cutZone separates a date and its time from the words after them, which may name a zone.
func cutZone(text string) (date, name string) {
	if m := zoneAfterClock.FindStringSubmatch(text); m != nil {
		return m[1], m[2] + m[3]
	}
	return text, ""
}

// zoneNamed returns nil if neither the name nor the shop says which zone it is.
func (r *reader) zoneNamed(name string) *time.Location {
	zone, isCached := r.zones[name]
	if isCached || name == "" {
		return zone
	}
	if zone = LoadZone(name); zone == nil {
		answer := r.answer(Question{Topic: AskZone, Word: name})
		if zone = LoadZone(answer); answer == OwnZone {
			zone = cmp.Or(r.Zone, time.Local)
		}
	}
	r.zones[name] = zone
	return zone
}
