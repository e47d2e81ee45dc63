package book

// Notes about screening. As notes, they are in every backup, and of two computers' values the later one counts.
const (
	SanctionsList Kind = "sanctions list" // JSON, by the list's name in lower case
	// MatchDecision is JSON, by the id of the match. That is a hash, so no partner's name outlasts Forget.
	MatchDecision Kind = "match decision"
)

// NotesVersion differs whenever a note of a kind has changed.
func (b *Book) NotesVersion(kind Kind) (version string, err error) {
	err = b.one(&version, `SELECT coalesce(group_concat(subject || ' ' || changed_at || ' ' || octet_length(value)), '')
		FROM notes WHERE kind = ?`, string(kind))
	return version, err
}
