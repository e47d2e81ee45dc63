package book

import (
	"database/sql"
	"encoding/json"
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
)

// Remember keeps the answers for the next list of a layout, and the format for exports.
func (b *Book) Remember(layout string, answers map[string]string, format sheet.Format) error {
	return b.Update(func(t *Tx) error {
		said, err := json.Marshal(answers)
		saved, formatErr := json.Marshal(format)
		t.exec(`INSERT OR REPLACE INTO layouts VALUES (?1, ?2, ?3,
			max(`+now+`, coalesce((SELECT changed_at + 1 FROM layouts WHERE layout = ?1), 0)))`, layout, string(said), string(saved))
		return errors.Join(err, formatErr)
	})
}

// Answers gives what was remembered for a layout, if anything.
func (b *Book) Answers(layout string) (answers map[string]string, err error) {
	err = b.decode(&answers, `SELECT answers FROM layouts WHERE layout = ?`, layout)
	return answers, err
}

// LastFormat gives the format of the last list that was text; zero if there was none.
func (b *Book) LastFormat() (format sheet.Format, err error) {
	err = b.decode(&format, `SELECT format FROM layouts WHERE format ->> 'workbook' IS NULL ORDER BY changed_at DESC, rowid DESC`)
	return format, err
}

func (b *Book) decode(into any, query string, args ...any) error {
	var text []byte
	switch err := b.db.QueryRow(query, args...).Scan(&text); {
	case errors.Is(err, sql.ErrNoRows):
		return nil
	case err != nil:
		return b.failed(err)
	}
	return b.failed(json.Unmarshal(text, into))
}
