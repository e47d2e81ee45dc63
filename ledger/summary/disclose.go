package summary

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// day is in milliseconds.
const day = 24 * 60 * 60 * 1000

// filesMax bounds the files of a part.
const filesMax = 16

// File lets the holder of a document's file recognize it.
type File struct {
	Kind custodyv1.DocumentKind `json:"kind"`
	Hash []byte                 `json:"hash"` // see FileHash
}

// FileHash keys a file's SHA-256 with the item of a summary, so that equal hashes do not link two buyers' goods.
func FileHash(item ledger.ItemID, fileSHA256 []byte) []byte {
	sum := sha256.Sum256(slices.Concat([]byte("custody/summary-file/v1\n"), item[:], fileSHA256))
	return sum[:16]
}

// Disclose returns the summary that nodes sign, for an item from provenance.Graph.AsOf. Unlike that of [Of], it has the
// later news on the item's lots, no day of a trade, nothing about offers, and a size that does not grow with the lot.
func Disclose(item *provenance.Item) *Summary {
	records := read(item)
	a := assess(item, records)
	for i, r := range records {
		a.addLaterNews(i+1, r)
		if r.Item != item {
			a.addTodaysNews(i+1, r.Item)
		}
	}
	a.addTodaysNews(0, item)
	a.found = slices.DeleteFunc(a.found, func(c Concern) bool { return c.Code == InTransit })
	for i := range a.found {
		a.found[i].conceal()
	}
	s := summarize(item, records, limitConcerns(a.list()))
	for i, r := range records {
		p := &s.Parts[i]
		p.Files = r.files(item.ID)
		if len(p.Description.GetPhotoSha256()) > 0 { // it would link the buyers of one lot
			p.Description = proto.CloneOf(p.Description)
			p.Description.PhotoSha256 = nil
		}
		for n := range p.Origins {
			p.Origins[n].conceal()
		}
		p.limit()
	}
	return s
}

// conceal removes what would date a trade or give the size of a lot.
func (c *Concern) conceal() {
	if c.At != 0 {
		c.At += day/2 - c.At%day // noon is the same day in nearly every time zone
	}
	c.Cause = Cause{}
	c.Changes = c.Changes.filter(isShared)
}

func (o *Origin) conceal() {
	o.ReportedMonth = MonthOf(o.ReportedAt)
	o.ReportedAt = 0
	o.Alternatives = slices.Clone(o.Alternatives)
	sources := []*rules.Source{&o.Source}
	if o.Recorded != nil {
		sources = append(sources, o.Recorded)
	}
	for i := range o.Alternatives {
		sources = append(sources, &o.Alternatives[i])
	}
	for _, s := range sources {
		s.OwnershipAsOf = MonthOf(s.OwnershipAsOf) // clients may give the time of the registration
	}
}

// MonthOf returns the start of a time's month in UTC. Both are in Unix milliseconds.
func MonthOf(at uint64) uint64 {
	return at - at%day - uint64(time.UnixMilli(int64(at)).UTC().Day()-1)*day
}

// files returns the files of the latest documents that count, except those from behind a melt, in no order of time.
func (r record) files(item ledger.ItemID) (files []File) {
	var melted uint64
	for _, s := range r.stages {
		if isMelted(s.Item) {
			melted = s.MadeBy.Index
		}
	}
	for _, d := range slices.Backward(r.history.Documents) {
		if len(files) < filesMax && d.About.MadeBy.Index >= melted && r.lists(d) {
			files = append(files, File{d.Attest.Kind, FileHash(item, d.Attest.DocumentSha256)})
		}
	}
	slices.SortStableFunc(files, func(a, b File) int { return bytes.Compare(a.Hash, b.Hash) })
	return slices.CompactFunc(files, func(a, b File) bool { return bytes.Equal(a.Hash, b.Hash) })
}
