package book

import (
	"bytes"
	"cmp"
	"compress/gzip"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"
)

// unpackedBytesMax bounds the book within one object.
const unpackedBytesMax = 256 << 20

//go:embed object.sqlite.gz
var emptyObjectFile []byte

// emptyObject returns a book without rows, which spares each object the migrations. A test keeps the file current.
var emptyObject = sync.OnceValue(func() []byte {
	r, err := gzip.NewReader(bytes.NewReader(emptyObjectFile))
	if err != nil {
		panic(err)
	}
	content, _ := io.ReadAll(r) // from memory
	return content
})

// ObjectState says what the book has done with an object.
type ObjectState string

// The states of objects.
const (
	Packed  ObjectState = "packed"  // written, but the store has not confirmed it
	Stored  ObjectState = "stored"  // in the store, and merged into the book
	Skipped ObjectState = "skipped" // in the store, but it could not be read
	Refused ObjectState = "refused" // in the store, but a read-only key signed it
)

// Object is a small book with some of the rows, as the party's store keeps it.
//
// Each row is placed in one object that has it as it is now: of several, in the one with the greatest name, so that
// all computers agree. An object without such rows can be deleted once no row is unsent.
type Object struct {
	Name    string
	State   ObjectState
	Readers []string  // who could decrypt it when it was written
	Bytes   int       // of its rows, before compression
	Empty   bool      // no row is placed in it
	StaleAt time.Time // since when it has other rows too; zero if it has none
}

// Objects returns the objects that the book knows, by ascending name.
func (b *Book) Objects() (all []Object, err error) {
	var o Object
	var readers string
	var staleAt int64
	err = b.each(`SELECT name, state, readers, bytes, NOT EXISTS (SELECT 1 FROM places WHERE object = id), stale_at
		FROM objects ORDER BY name`, []any{&o.Name, &o.State, &readers, &o.Bytes, &o.Empty, &staleAt}, func() error {
		o.Readers, o.StaleAt = strings.Fields(readers), timeOf(staleAt)
		all = append(all, o)
		return nil
	})
	return all, err
}

// Unsent reports whether the book has changes that the store has not confirmed.
func (b *Book) Unsent() (unsent bool, err error) {
	err = b.one(&unsent, `SELECT EXISTS (SELECT 1 FROM places WHERE object = 0) OR EXISTS (SELECT 1 FROM objects WHERE state = ?)`, string(Packed))
	return unsent, err
}

// CountUnsent returns the number of rows that are in no object yet.
func (b *Book) CountUnsent() (count int, err error) {
	err = b.one(&count, `SELECT count(*) FROM places WHERE object = 0`)
	return count, err
}

// Pack places unsent rows in a new object and returns its content, or nil if there are none. It takes rows of about
// limit bytes in all, or one larger row. Pictures and files go apart from other rows.
func (b *Book) Pack(name string, readers []string, limit int) (content []byte, err error) {
	var waiting bool
	if err := b.one(&waiting, `SELECT EXISTS (SELECT 1 FROM places WHERE object = 0)`); err != nil || !waiting {
		return nil, err
	}
	err = withTemporary(b.Path, func(plain *os.File) error {
		if _, err := plain.WriteAt(emptyObject(), 0); err != nil {
			return err
		}
		if err := b.withOther(plain.Name(), b.Derive, func(t *Tx) { t.pack(name, strings.Join(readers, " "), limit) }); err != nil {
			return err
		}
		var packed bytes.Buffer
		w, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
		if _, err := io.Copy(w, plain); err != nil {
			return err
		}
		if err := w.Close(); err != nil {
			return err
		}
		content = packed.Bytes()
		return nil
	})
	return content, err
}

func (t *Tx) pack(name, readers string, limit int) {
	const object = `(SELECT id FROM main.objects WHERE name = ?1)`
	const rowOverhead = 32
	t.exec(`INSERT INTO main.objects (name, state, readers) VALUES (?, ?, ?)`, name, string(Packed), readers)
	t.exec(`INSERT INTO other.owner SELECT * FROM main.owner`)
	total := 0
	for _, table := range t.mergedTables() {
		if table.bulky() && total > 0 {
			break
		}
		var row, last int64
		var size int
		full := false
		t.each(`SELECT row, `+table.each(`coalesce(octet_length(r.%s), 0)`, " + ")+`
			FROM main.places p LEFT JOIN main.`+table.name+` r ON r.rowid = row WHERE object = 0 AND tbl = ? ORDER BY row`,
			[]any{&row, &size}, func() bool {
				if full = total > 0 && total+size > limit; !full {
					total, last = total+size+rowOverhead, row
				}
				return !full
			}, table.name)
		if last > 0 {
			t.exec(`UPDATE main.places SET object = `+object+` WHERE object = 0 AND tbl = ?2 AND row <= ?3`, name, table.name, last)
			t.exec(fmt.Sprintf(`INSERT INTO other.%[1]s (%[2]s) SELECT %[2]s FROM main.%[1]s
				WHERE rowid IN (SELECT row FROM main.places WHERE object = `+object+` AND tbl = ?2) ORDER BY rowid`,
				table.name, table.each("%s", ", ")), name, table.name)
		}
		if full {
			break
		}
	}
	t.exec(`UPDATE main.objects SET bytes = ?2 WHERE name = ?1`, name, total)
	t.exec(`INSERT INTO other.objects (name, state, readers, bytes) VALUES (?, ?, ?, ?)`, name, string(Stored), readers, total)
}

// ErrBadObject is returned by Unpack for content that is no part of this book, or that a newer program wrote.
var ErrBadObject = errors.New("it is not a part of this private book")

// Unpack merges an object of the store into the book. Doing so again, or in any order, does no harm.
func (b *Book) Unpack(name string, content []byte) error {
	return withTemporary(b.Path, func(plain *os.File) error {
		r, err := gzip.NewReader(bytes.NewReader(content))
		if err != nil {
			return fmt.Errorf("%w: %v", ErrBadObject, err)
		}
		size, err := io.Copy(plain, io.LimitReader(r, unpackedBytesMax))
		if _, disk := errors.AsType[*os.PathError](err); disk {
			return err
		}
		if err != nil || size == 0 || size == unpackedBytesMax {
			return fmt.Errorf("%w: it is damaged or too large", ErrBadObject)
		}
		if err := prepareOther(plain.Name(), b.Owner); IsFull(err) {
			return err
		} else if err != nil {
			return fmt.Errorf("%w: %v", ErrBadObject, cmp.Or(errors.Unwrap(err), err))
		}
		return b.withOther(plain.Name(), b.Derive, func(t *Tx) {
			t.mergeOther()
			t.place(name)
		})
	})
}

// place notes which rows the merged object has exactly as the book has them.
func (t *Tx) place(name string) {
	const object = `(SELECT id FROM main.objects WHERE name = ?1)`
	t.DropObject(name)
	t.exec(`INSERT INTO main.objects (name, state, bytes, readers)
		SELECT ?, ?, coalesce(max(bytes), 0), coalesce(max(readers), '') FROM other.objects`, name, string(Stored))
	for _, table := range t.mergedTables() {
		var filled bool
		t.each(`SELECT EXISTS (SELECT 1 FROM other.`+table.name+`)`, []any{&filled}, func() bool { return false })
		if !filled {
			continue
		}
		equal := `other.` + table.name + ` o JOIN main.` + table.name + ` m ON ` + table.each(`m.%[1]s IS o.%[1]s`, " AND ")
		t.exec(`UPDATE main.places SET object = `+object+` WHERE tbl = ?2 AND row IN (SELECT m.rowid FROM `+equal+`)
			AND coalesce((SELECT name FROM main.objects WHERE id = object), '') < ?1`, name, table.name)
		t.exec(`UPDATE main.objects SET stale_at = `+now+` WHERE name = ?1 AND (SELECT count(*) FROM other.`+table.name+`) >
			(SELECT count(DISTINCT o.rowid) FROM `+equal+`
				WHERE (SELECT object FROM main.places WHERE tbl = ?2 AND row = m.rowid) = `+object+`)`, name, table.name)
	}
}

// prepareOther brings a temporary book to the current version.
func prepareOther(path string, owner Owner) error {
	other, err := connect(path)
	if err != nil {
		return err
	}
	other.Owner, other.untracked = owner, true
	if _, err = other.db.Exec(`PRAGMA synchronous = off`); err == nil {
		err = other.Update(other.prepare)
	}
	return errors.Join(err, other.Close())
}

// ConfirmObject notes that the store has a packed object.
func (t *Tx) ConfirmObject(name string) {
	t.exec(`UPDATE objects SET state = ? WHERE name = ?`, string(Stored), name)
}

// SkipObject notes that an object was not merged, and why.
func (t *Tx) SkipObject(name string, why ObjectState) {
	t.DropObject(name)
	t.exec(`INSERT OR IGNORE INTO objects (name, state) VALUES (?, ?)`, name, string(why))
}

// EmptyObject marks the rows of an object as unsent, so that they go into a new one.
func (t *Tx) EmptyObject(name string) {
	t.exec(`UPDATE main.places SET object = 0 WHERE object = (SELECT id FROM main.objects WHERE name = ?)`, name)
}

// DropObject notes that the store does not have an object. Its rows are unsent again.
func (t *Tx) DropObject(name string) {
	t.EmptyObject(name)
	t.exec(`DELETE FROM main.objects WHERE name = ?`, name)
}
