package book

import (
	"cmp"
	"database/sql"
	_ "embed"
	"encoding/json"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

//go:embed summary.sql
var summarySchema string

// Settings of the cache of summaries.
const (
	// SummarizedUnder identifies all that summaries depend on besides the ledger; see ResetSummaries.
	SummarizedUnder Setting = "summarized under"
)

// Cached is the part of a cached summary that lists read.
type Cached struct {
	Concerns summary.Concerns
	Route    *summary.Route // nil if there is none to show
	At       int64          // when the record was read, in Unix milliseconds; 0 if it never was
	// Stale is not 0 if the item, a part, an ancestor or its advisories have changed since.
	Stale int64
}

// Summary is a summary to cache. Stale must be that of the Row that was read before the record.
type Summary struct {
	Cached
	Item    ledger.ItemID
	Size    uint64 // of the ledger
	Expires uint64 // when it becomes stale by itself, in Unix milliseconds; 0 for never
	Sources []ledger.ItemID
	Body    []byte
	// Origins are those of Body that are late or unknown. Arrived are those of them that late news has just changed.
	Origins, Arrived []MaterialOrigin
	// Suggested are written as by SuggestNote, and Notes as by WriteNote.
	Suggested, Notes []Note
	// Keep leaves the stored summary as the last that is known.
	Keep bool
}

// Stale selects the items that have changed since they were summarized.
func Stale() Selection { return Selection{where: `v.item IN (SELECT item FROM cache_stale)`} }

// WithConcerns selects the items whose cached summary has a stop, a warning or a note with a scope.
func WithConcerns() Selection {
	return Selection{where: `v.item IN (SELECT item FROM cache_summaries WHERE concerns != '[]'
		AND EXISTS (SELECT 1 FROM json_each(concerns) WHERE value ->> 'rank' != 'note' OR value ->> 'scope' NOTNULL))`}
}

// SetSummary replaces an item's summary, unless another process has stored a later one.
// Without a body, concerns and a route it stores no row.
func (t *Tx) SetSummary(s Summary) {
	item := s.Item.String()
	superseded := false
	t.each(`SELECT NOT EXISTS (SELECT 1 FROM cache_stale WHERE item = ?)`, []any{&superseded}, func() bool { return false }, item)
	t.exec(`DELETE FROM cache_stale WHERE item = ? AND mark = ?`, item, s.Stale)
	if s.Keep && !superseded {
		t.exec(`UPDATE cache_summaries SET expires = NULL WHERE item = ?`, item)
	}
	if superseded || s.Keep {
		return
	}
	t.exec(`DELETE FROM cache_summaries WHERE item = ?`, item)
	if s.Body != nil || len(s.Concerns) > 0 || s.Route != nil {
		route, routeErr := json.Marshal(s.Route)
		concerns, err := json.Marshal(append(summary.Concerns{}, s.Concerns...))
		t.err = cmp.Or(t.err, routeErr, err)
		t.exec(`INSERT INTO cache_summaries VALUES (?, ?, ?, nullif(?, 0), ?, nullif(?, 'null'), ?)`,
			item, s.Size, s.At, min(s.Expires, math.MaxInt64), string(concerns), string(route), s.Body)
	}
	if s.Body != nil {
		t.setArrivals(s)
		for _, n := range s.Suggested {
			t.SuggestNote(n)
		}
		for _, n := range s.Notes {
			t.setNote(n.Kind, n.Subject, n.Value)
		}
		t.exec(`DELETE FROM cache_sources WHERE item = ?`, item)
		t.exec(`INSERT OR IGNORE INTO cache_sources SELECT value, ? FROM json_each(?)`, item, jsonList(s.Sources))
		t.exec(`REPLACE INTO cache_stale (item) SELECT s.item FROM cache_sources s JOIN views v ON v.item = source
			WHERE s.item = ? AND entry >= ?`, item, s.Size)
	}
	t.exec(`INSERT INTO changes (item) VALUES (?)`, item)
}

// SkipSummary notes that a copy which was just stored needs no cached summary, unless it has one or has advisories.
func (t *Tx) SkipSummary(c Copy) {
	t.exec(`DELETE FROM cache_stale WHERE item = ?1 AND (SELECT entry FROM views WHERE item = ?1) = ?2
		AND item NOT IN (SELECT item FROM cache_summaries) AND item NOT IN (SELECT item FROM advisories)`, c.ID.String(), c.Entry)
}

// InheritSummary gives goods the stops, warnings, arrivals and sources of what an entry made them of, until their
// record is read.
func (t *Tx) InheritSummary(item ledger.ItemID, entry uint64, inputs []ledger.ItemID) {
	const unread = `NOT EXISTS (SELECT 1 FROM cache_summaries WHERE item = ?1 AND size > ?2)`
	args := []any{item.String(), entry, jsonList(append(slices.Clip(inputs), item))}
	t.exec(`INSERT OR IGNORE INTO cache_sources SELECT source, ?1 FROM (
			SELECT source FROM cache_sources WHERE item IN (SELECT value FROM json_each(?3)) UNION SELECT value FROM json_each(?3))
		WHERE `+unread, args...)
	t.exec(`INSERT OR IGNORE INTO cache_arrivals SELECT ?1, material, origin, at FROM cache_arrivals
		WHERE item IN (SELECT value FROM json_each(?3)) AND `+unread, args...)
	t.exec(`INSERT INTO cache_summaries (item, concerns)
		SELECT ?1, '[' || group_concat(DISTINCT json_remove(c.value, '$.part')) || ']' FROM cache_summaries, json_each(concerns) c
		WHERE item IN (SELECT value FROM json_each(?3)) AND c.value ->> 'rank' != 'note' AND `+unread+` HAVING count(*) > 0
		ON CONFLICT DO UPDATE SET concerns = excluded.concerns`, args...)
	t.exec(`INSERT INTO changes (item) VALUES (?)`, args[0])
}

// ResetSummaries makes every summary stale, and sets SummarizedUnder.
func (t *Tx) ResetSummaries(under string) {
	t.exec(`REPLACE INTO cache_stale (item) SELECT item FROM views`)
	t.exec(`INSERT INTO changes (item) SELECT item FROM cache_summaries`)
	t.SetSetting(SummarizedUnder, under)
}

// ExpireSummaries makes the summaries stale whose time has come. It writes only if there are any.
func (b *Book) ExpireSummaries(now time.Time) error {
	const expired = `SELECT item FROM cache_summaries WHERE expires <= ? AND item NOT IN (SELECT item FROM cache_stale)`
	if items, err := b.column(expired, now.UnixMilli()); len(items) == 0 {
		return err
	}
	return b.UpdateCopy(func(t *Tx) error {
		t.outdate(expired, now.UnixMilli())
		return nil
	})
}

// SummariesToRecheck returns the items whose summaries can expire and are from before a size of the ledger, the oldest
// first. It looks only among the given items, if there are any.
func (b *Book) SummariesToRecheck(size uint64, limit int, among ...ledger.ItemID) (due []ledger.ItemID, err error) {
	chosen := Selection{where: `true`}
	if len(among) > 0 {
		chosen = oneOf("item", among)
	}
	var id string
	err = b.each(`SELECT item FROM cache_summaries WHERE `+chosen.where+` AND expires NOTNULL AND at != 0 AND size < ?
		AND item NOT IN (SELECT item FROM cache_stale) ORDER BY size LIMIT ?`, []any{&id}, func() error {
		item, err := ledger.ParseItemID(id)
		due = append(due, item)
		return err
	}, append(chosen.args, size, limit)...)
	return due, err
}

// ConfirmSummary notes that a summary still holds at a size of the ledger.
func (t *Tx) ConfirmSummary(item ledger.ItemID, size uint64) {
	t.exec(`UPDATE cache_summaries SET size = max(size, ?) WHERE item = ?`, size, item.String())
}

// OutdateSummaries makes the summaries of those items stale that the book has.
func (t *Tx) OutdateSummaries(items ...ledger.ItemID) {
	t.outdate(`SELECT item FROM views WHERE item IN (SELECT value FROM json_each(?))`, jsonList(items))
}

// OutdateRecords makes every summary stale that was read from a record, or only those that lack late news.
func (t *Tx) OutdateRecords(all bool) {
	t.outdate(`SELECT item FROM cache_summaries WHERE body NOTNULL AND (? OR CAST(body AS TEXT) ->> 'late_news' ISNULL)`, all)
}

// OutdateLot makes the summaries stale that share a source with an item, and lack an entry.
func (t *Tx) OutdateLot(item ledger.ItemID, entry uint64) {
	t.outdate(`SELECT DISTINCT item FROM cache_sources JOIN cache_summaries USING (item)
		WHERE source IN (SELECT source FROM cache_sources WHERE item = ?) AND size <= ?`, item.String(), entry)
}

func (t *Tx) outdate(query string, args ...any) {
	t.exec(`INSERT INTO changes (item) `+query, args...)
	t.exec(`REPLACE INTO cache_stale (item) `+query, args...)
}

// Summaries calls found with the Body of each item that has one. found must not keep it or call the Book.
func (b *Book) Summaries(items []ledger.ItemID, found func(ledger.ItemID, []byte) error) error {
	var id string
	var body sql.RawBytes
	chosen := oneOf("item", items)
	return b.each(`SELECT item, body FROM cache_summaries WHERE body NOTNULL AND `+chosen.where, []any{&id, &body}, func() error {
		item, err := ledger.ParseItemID(id)
		if err != nil {
			return err
		}
		return found(item, body)
	}, chosen.args...)
}

// MadeOf returns, for each of some items, the goods that it went into or is set in.
func (b *Book) MadeOf(sources []ledger.ItemID) (map[ledger.ItemID][]ledger.ItemID, error) {
	return b.sourceLinks("source", "item", sources)
}

// SourcesOf returns, for each of some items that has a summary, itself, its parts and what they came from.
func (b *Book) SourcesOf(items []ledger.ItemID) (map[ledger.ItemID][]ledger.ItemID, error) {
	return b.sourceLinks("item", "source", items)
}

func (b *Book) sourceLinks(from, to string, keys []ledger.ItemID) (map[ledger.ItemID][]ledger.ItemID, error) {
	all := map[ledger.ItemID][]ledger.ItemID{}
	var keyID, valueID string
	chosen := oneOf(from, keys)
	return all, b.each(`SELECT `+from+`, `+to+` FROM cache_sources WHERE `+chosen.where, []any{&keyID, &valueID}, func() error {
		key, keyErr := ledger.ParseItemID(keyID)
		value, err := ledger.ParseItemID(valueID)
		all[key] = append(all[key], value)
		return cmp.Or(keyErr, err)
	}, chosen.args...)
}

// lookupsSchema has indexes that, like the cache, belong to no schema version.
const lookupsSchema = `CREATE INDEX cache_counterparts ON trades (purchase, ` + storedKey + `);
	CREATE INDEX cache_stones ON views (item, place) WHERE micrograms > 0;
	CREATE INDEX cache_references ON views (reference) WHERE reference NOTNULL`

// prepareCache makes the tables of the cache and of the read model if the book lacks them.
func (t *Tx) prepareCache() error {
	for _, c := range [][2]string{
		{"cache_summaries", summarySchema}, {"cache_arrivals", arrivalSchema}, {"cache_lines", modelSchema},
		{"cache_items_with_ids", typedIDsSchema}, {"cache_counterparts", lookupsSchema},
	} {
		var exists bool
		err := t.tx.QueryRow(`SELECT count(*) FROM sqlite_schema WHERE name = ?`, c[0]).Scan(&exists)
		if err == nil && !exists {
			_, err = t.tx.Exec(c[1])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// dropCache removes the cache from a temporary copy of a book.
func (b *Book) dropCache() error {
	drops, err := b.column(`SELECT 'DROP ' || type || ' ' || name || ';' FROM sqlite_schema WHERE name GLOB 'cache_*' AND type != 'index'`)
	if err == nil {
		_, err = b.db.Exec(strings.Join(drops, ""))
	}
	return err
}
