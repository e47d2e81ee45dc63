package provenance

// Edition is the version of summaries by whose rules a graph is read. Signed summaries and stored declarations are
// computed again by the edition that made them. Everything else uses [Newest].
type Edition uint8

// The editions. The first three read entries alike, and differ only in what package summary adds.
const (
	Edition1 Edition = 1 + iota
	Edition2         // adds late news (SPEC.md, section 24)
	Edition3         // adds laboratory reports (section 25)
	Edition4         // adds the makers of bars, and corrects several rules (section 26)

	Newest = Edition4
)
