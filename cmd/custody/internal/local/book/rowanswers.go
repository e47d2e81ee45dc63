package book

// Each answer for a row of a stock list is a row of the table layouts, so that two computers merge them one by one.
// Its format is a workbook's, which LastFormat passes over.

// RowAnswers returns the saved answers by the id of their row.
func (b *Book) RowAnswers() (map[string]string, error) {
	all := map[string]string{}
	var id, answer string
	return all, b.each(`SELECT substr(layout, 5), answers ->> 'answer' FROM layouts WHERE layout GLOB 'row *'`,
		[]any{&id, &answer}, func() error {
			all[id] = answer
			return nil
		})
}

// SaveRowAnswers saves answers by the id of their row. An empty one withdraws the last.
func (b *Book) SaveRowAnswers(answers map[string]string) error {
	if len(answers) == 0 {
		return nil
	}
	return b.Update(func(t *Tx) error {
		for id, answer := range answers {
			t.exec(`INSERT INTO layouts VALUES ('row ' || ?, json_object('answer', ?), '{"workbook":true}', `+now+`)
				ON CONFLICT DO UPDATE SET answers = excluded.answers, changed_at = max(excluded.changed_at, changed_at + 1)`, id, answer)
		}
		return nil
	})
}
