package book

// IsLastImportUndone reports whether all goods of the last file with a layout were recorded and then canceled.
func (b *Book) IsLastImportUndone(layout string) (bool, error) {
	const last = `FROM items WHERE layout = ? AND source != '' ORDER BY rowid DESC LIMIT 1`
	// The views are asked, since only the next import updates the state of items. The last item alone settles most cases.
	for _, items := range []string{`SELECT item ` + last, `SELECT item FROM items WHERE source = (SELECT source ` + last + `)`} {
		rows, err := b.Rows(Selection{where: `v.item IN (` + items + `)`, args: []any{layout}})
		if err != nil || len(rows) == 0 {
			return false, err
		}
		for _, row := range rows {
			if row.View == nil || b.StateOf(row.View) != Void {
				return false, nil
			}
		}
	}
	return true, nil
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
