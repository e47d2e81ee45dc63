package book

// IsLastImportUndone reports whether all goods of the last file with a layout were recorded and then canceled.
func (b *Book) IsLastImportUndone(layout string) (isUndone bool, err error) {
	err = b.each(`SELECT coalesce(min(state = 'void') AND max(entry) > 0, 0) FROM items
		WHERE source = (SELECT source FROM items WHERE layout = ? AND source != '' ORDER BY rowid DESC LIMIT 1)`,
		[]any{&isUndone}, func() error { return nil }, layout)
	return isUndone, err
}

// ImportedAgain returns the ids of the canceled items of imports whose stock number another item has now. Without a
// number, the name and the layout count.
func (b *Book) ImportedAgain() (map[string]bool, error) {
	const identity = `iif(stock != '', stock, layout || ' ' || name)`
	found := map[string]bool{}
	var id string
	err := b.each(`SELECT item FROM items WHERE state = 'void' AND source != ''
		AND `+identity+` IN (SELECT `+identity+` FROM items WHERE state != 'void')`, []any{&id}, func() error {
		found[id] = true
		return nil
	})
	return found, err
}
