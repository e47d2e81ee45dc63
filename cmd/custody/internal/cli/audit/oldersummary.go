package audit

import (
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// olderSummary is a part of a result. It is empty unless the result rests on a summary that is older than version 4.
type olderSummary struct {
	OlderVersion uint8  `json:"older_summary_version,omitempty"` // of the oldest summary
	OlderNotice  string `json:"older_summary_notice,omitempty"`
}

// olderSummaryOf takes the oldest version of a result's summaries, which is 0 if it has none. Each result says by itself
// that version 1 lacks late news, as it does for a bundle.
func olderSummaryOf(version uint8) olderSummary {
	if version == 0 || version >= signed.Version4 {
		return olderSummary{}
	}
	lacks := "the makers of bars that were melted or sawn"
	if version < signed.Version3 {
		lacks = "the findings of laboratory reports and " + lacks
	}
	return olderSummary{version, fmt.Sprintf("A summary has the older version %d. It lacks %s, "+
		"and it judges dismissed documents and changed records by older rules. Ask for a new file.", version, lacks)}
}

func (o olderSummary) write(w io.Writer) {
	if o.OlderNotice != "" {
		fmt.Fprintln(w, o.OlderNotice)
	}
}
