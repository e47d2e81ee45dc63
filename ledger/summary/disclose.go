package summary

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// day is in milliseconds.
const day = 24 * 60 * 60 * 1000

// FilesMax returns the number of files that each part of a signed summary lists at most.
func (s *Summary) FilesMax() int {
	const ofPart, ofAllParts = 16, 1024
	if !s.ListsMakers {
		return ofPart
	}
	return max(ofPart, ofAllParts/len(s.Parts))
}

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
// Its version is the edition of the item's graph.
func Disclose(item *provenance.Item) *Summary { return new(Cache).Disclose(item) }

// Disclose is like the function of that name. The summaries share memory, and must not be modified.
func (cache *Cache) Disclose(item *provenance.Item) *Summary {
	edition := item.Graph().Edition
	cache.limited, cache.lateNews = true, edition >= provenance.Edition2
	records := cache.read(item)
	a := cache.assess(item, records)
	for i, r := range records {
		a.addLaterNews(i+1, r)
		a.addLotCorrections(i+1, r)
		a.addRefinerRecalls(i+1, r)
		if r.Item != item {
			a.addTodaysNews(i+1, r.Item)
		}
	}
	a.addTodaysNews(0, item)
	a.warnOfShownNumbers()
	a.dropRepeats()
	a.concealLaterNames()
	a.found = slices.DeleteFunc(a.found, func(c Concern) bool { return c.Code == InTransit })
	for i := range a.found {
		a.conceal(&a.found[i])
	}
	s := cache.summarize(item, records, limitConcerns(a.list()))
	s.Description = withoutPhoto(s.Description)
	s.limitCorrections()
	for i, c := range s.Corrections {
		s.Corrections[i].At = noonOf(c.At)
	}
	for i, r := range records {
		p := &s.Parts[i]
		p.Files = r.files(item.ID, s.FilesMax())
		p.Description = withoutPhoto(p.Description)
		for n := range p.Origins {
			p.Origins[n].conceal()
		}
		p.limit()
	}
	if edition >= provenance.Edition3 {
		s.addReports(item)
	}
	return s
}

// withoutPhoto drops a hash that would link the buyers of one lot.
func withoutPhoto(d *custodyv1.Description) *custodyv1.Description {
	if len(d.GetPhotoSha256()) > 0 {
		d = proto.CloneOf(d)
		d.PhotoSha256 = nil
	}
	return d
}

// noonOf returns noon UTC, which is the same day in nearly every time zone.
func noonOf(at uint64) uint64 { return at - at%day + day/2 }

// conceal removes what would date a trade, identify a lot or give its size.
func (a *assessment) conceal(c *Concern) {
	own := slices.ContainsFunc(a.records, func(r record) bool { return r.Item.ID == c.Cause.Item && !r.Item.IsPortion() })
	switch {
	case c.Code == DocumentExpired: // a certificate expires a fixed time after the shipment
		c.At = 0
	case c.Code == NatureFound && !own:
		c.Count = 0
	case (c.Code == DocumentReused || c.Code == StolenNumber) && !a.hasNumber(c.Detail):
		c.Detail = ""
	case c.At != 0:
		c.At = noonOf(c.At)
	}
	c.Changes = a.cache.sharedOf(c.Changes)
	if e := a.item.Graph().Event(c.Cause.Event); e != nil && e.Amendment() != nil {
		hidesWeight := func(r provenance.Record) bool {
			return isParcel(r) || !own && r.Matter.Form != custodyv1.Form_FORM_PIECE
		}
		if hidesWeight(e.Amendment().Before) || hidesWeight(e.Amendment().After) { // it is the lot's average or total
			c.Changes = c.Changes.filter(func(change Change) bool { return change.Field != FieldWeight })
		}
	}
	c.Cause = Cause{}
}

// hasNumber reports whether the detail of an advisory is a number that the summary shows anyway.
func (a *assessment) hasNumber(detail string) bool {
	ids := provenance.Part{Item: a.item}.Numbers()
	for _, r := range a.records {
		ids = append(ids, r.Numbers()...)
	}
	return slices.ContainsFunc(ids, func(id rules.OutsideID) bool { return strings.TrimSpace(id.Issuer+" "+id.Number) == detail })
}

func (o *Origin) conceal() {
	o.ReportedMonth = MonthOf(o.ReportedAt)
	o.ReportedAt = 0
	for i := range o.Former {
		o.Former[i].Cause = Cause{}
		o.Former[i].Origin.conceal()
	}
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
func (r record) files(item ledger.ItemID, filesMax int) (files []File) {
	for _, d := range slices.Backward(r.history.Documents) {
		if len(files) < filesMax && d.About.MadeBy.Index >= r.course.melted && r.lists(d) {
			files = append(files, File{d.Attest.Kind, FileHash(item, d.Attest.DocumentSha256)})
		}
	}
	slices.SortStableFunc(files, func(a, b File) int { return bytes.Compare(a.Hash, b.Hash) })
	return slices.CompactFunc(files, func(a, b File) bool { return bytes.Equal(a.Hash, b.Hash) })
}
