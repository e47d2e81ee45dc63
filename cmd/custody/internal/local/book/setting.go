package book

// Setting names a value that is this computer's own, and is not merged.
type Setting string

// Forgotten is set by Forget until the store is rid of the deleted values too. It differs each time.
const Forgotten Setting = "forgotten"

// Setting returns a value, or "".
func (b *Book) Setting(name Setting) (value string, err error) {
	err = b.one(&value, `SELECT value FROM settings WHERE name = ?`, string(name))
	return value, err
}

// SetSetting sets a value.
func (t *Tx) SetSetting(name Setting, value string) {
	t.exec(`INSERT OR REPLACE INTO settings VALUES (?, ?)`, string(name), value)
}

// ClearSetting removes a setting if it still has the given value.
func (t *Tx) ClearSetting(name Setting, value string) {
	t.exec(`DELETE FROM settings WHERE name = ? AND value = ?`, string(name), value)
}
