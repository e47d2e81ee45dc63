package tables

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The topics of statements. schema.sql explains them.
const (
	topicOrigin   = "origin"
	topicPlace    = "place"
	topicName     = "name"
	topicDocument = "document"
	topicReport   = "report number"
	topicSerial   = "other number"
	topicRecall   = "recall"
)

// statement is something that an entry says about an item.
type statement struct {
	item         ledger.ItemID
	material     custodyv1.Material // zero for a whole piece, a place and a number
	topic, value string
}

// statements are those of one entry, each once.
type statements struct {
	list []statement
	has  map[statement]bool
}

func (s *statements) add(item ledger.ItemID, material custodyv1.Material, topic string, values ...string) {
	for _, value := range values {
		if one := (statement{item, material, topic, value}); value != "" && !s.has[one] {
			s.list, s.has[one] = append(s.list, one), true
		}
	}
}

// statementsOf returns what an entry says. It leaves out what a new item only inherits from its sources.
func statementsOf(applied provenance.Applied, state rules.View) []statement {
	s := &statements{has: map[statement]bool{}}
	event := applied.Event
	switch body := event.Body.(type) {
	case *custodyv1.ItemRegister:
		s.addRecord(event.Outputs()[0], body, state)
	case *custodyv1.Amend:
		s.addRecord(ledger.ItemID(body.Item.Item), body.Goods, state)
	case *custodyv1.Correct:
		s.addRecord(ledger.ItemID(body.Item.Item), body, state)
	case *custodyv1.Specify:
		s.addRecord(ledger.ItemID(body.Item.Item), (*custodyv1.ItemRegister)(nil), state)
	case *custodyv1.Transform:
		for i, output := range event.Outputs() {
			s.addNumbers(output, body.Outputs[i].OutsideIds...)
		}
		if body.Process == custodyv1.Process_PROCESS_REFINE {
			for _, matter := range applied.Changes.Matters {
				s.addOrigins(matter)
			}
		}
		for _, item := range event.Touches() {
			s.add(item, 0, topicPlace, body.Country)
		}
	case *custodyv1.BorderCross:
		s.add(ledger.ItemID(body.Item.Item), 0, topicPlace, body.From)
	case *custodyv1.Attest:
		s.addDocument(body, state)
	case *custodyv1.Recall:
		if len(body.Item) > 0 {
			for _, matter := range withSetItems(ledger.ItemID(body.Item), state) {
				s.add(matter.Item, matter.Material, topicRecall, ledger.ItemID(body.Item).String())
			}
		}
	}
	return s.list
}

// record is an event that describes goods.
type record interface {
	GetProcessedIn() string
	GetCustomsOrigin() string
	GetExportedFrom() string
	GetOutsideIds() []*custodyv1.OutsideId
}

func (s *statements) addRecord(id ledger.ItemID, r record, state rules.View) {
	goods := withSetItems(id, state)
	s.addOrigins(goods[0])
	s.add(id, 0, topicPlace, r.GetProcessedIn(), r.GetCustomsOrigin(), r.GetExportedFrom())
	for _, matter := range goods {
		s.addNumbers(matter.Item, r.GetOutsideIds()...)
	}
}

func (s *statements) addOrigins(matter rules.Matter) {
	for _, part := range ownParts(matter) {
		for _, c := range part.Origin {
			s.add(matter.Item, part.Material, topicOrigin, strings.Fields(c.Countries)...)
			s.add(matter.Item, part.Material, topicName, c.Producer, c.Refiner, c.RefinerID)
		}
	}
}

func (s *statements) addNumbers(item ledger.ItemID, ids ...*custodyv1.OutsideId) {
	for _, id := range ids {
		if isReportNumber(id.Kind) {
			s.add(item, 0, topicReport, strings.TrimPrefix(id.Number, id.Issuer))
		} else {
			s.add(item, 0, topicSerial, id.Number)
		}
	}
}

// isReportNumber includes an inscription, which repeats the number of the stone's report.
func isReportNumber(kind custodyv1.OutsideIdKind) bool {
	return kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT || kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION
}

// addDocument counts a document on a whole piece for each item that is set in the piece, too.
func (s *statements) addDocument(document *custodyv1.Attest, state rules.View) {
	past := document.Past
	for _, goods := range subjectOf(document, state) {
		add := func(topic string, values ...[]string) {
			s.add(goods.Item, goods.Material, topic, slices.Concat(values...)...)
		}
		add(topicDocument, []string{hex.EncodeToString(document.DocumentSha256)})
		add(topicOrigin, document.Countries, past.GetStatedCountries())
		for _, concern := range past.GetConcerns() {
			add(topicOrigin, concern.Countries)
		}
		add(topicName, []string{document.Producer, document.Refiner, document.RefinerId}, past.GetStatedProducers(), past.GetStatedRefiners())
		s.add(goods.Item, 0, topicPlace, slices.Concat([]string{document.Country}, past.GetProcessedIn(), past.GetCustomsOrigin(), past.GetExportedFrom())...)
		if document.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT || document.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT {
			s.addNumbers(goods.Item, &custodyv1.OutsideId{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: document.Issuer, Number: document.Number})
		}
	}
}

// subjectOf returns the goods that a document is about: one line with the id of its piece, or an item with the items
// that are set in it.
func subjectOf(document *custodyv1.Attest, state rules.View) []rules.Matter {
	id := document.Item
	if len(document.Part) > 0 {
		id = document.Part
	}
	goods := withSetItems(ledger.ItemID(id), state)
	if document.BillLine == 0 {
		return goods
	}
	line := goods[0].Bill[document.BillLine-1]
	line.Item = goods[0].Item
	return []rules.Matter{line}
}

func (w *rowWriter) writeStatements(entry string, applied provenance.Applied, state rules.View) {
	for _, s := range statementsOf(applied, state) {
		w.statements.add(entry, s.item.String(), word(s.material), s.topic, text(s.value))
		if s.topic == topicName {
			w.names[s.value] = true
		}
	}
	if _, ok := applied.Event.Body.(*custodyv1.Recall); ok {
		w.recallEntries = append(w.recallEntries, provenance.Applied{Event: applied.Event, Index: applied.Index})
	}
}

// writeRecalls comes last, because the recall of a name also covers spellings that were stated later.
func (w *rowWriter) writeRecalls() {
	spellings := [2]map[string][]string{{}, {}}
	for name := range w.names {
		for form, key := range advisory.ProducerKeys(name) {
			spellings[form][key] = append(spellings[form][key], name)
		}
	}
	for _, applied := range w.recallEntries {
		recall := applied.Event.Body.(*custodyv1.Recall)
		recalled := cmp.Or(recall.Producer, itemID(recall.Item), hex.EncodeToString(recall.DocumentSha256))
		topic, values := topicDocument, []string{recalled}
		switch {
		case len(recall.Item) > 0:
			topic = topicRecall
		case recall.Producer != "":
			keys := advisory.ProducerKeys(recalled)
			topic, values = topicName, slices.Concat(values, spellings[0][keys[0]], spellings[1][keys[1]])
		}
		for _, value := range slices.Compact(slices.Sorted(slices.Values(values))) {
			w.recalls.add(number(applied.Index), word(recall.Ground), text(recalled), topic, text(value))
		}
	}
}
