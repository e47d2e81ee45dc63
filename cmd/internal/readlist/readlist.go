// Package readlist presents a node's record of reads, for custody, custodyd and for the association app.
package readlist

import (
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// DaysDefault is the usual value of Query.Days.
const DaysDefault = 7

// Query selects the latest days with reads.
type Query struct {
	Days  int
	Until string // the last day, such as 2027-01-31; empty for no limit
}

// List is a part of the record, the latest day first.
type List struct {
	// Node and Association say whose record this is. They are empty for a record that was read from a data folder.
	Node        string `json:"node,omitempty"`
	Association string `json:"association,omitempty"`

	Days    []Day  `json:"days"`
	Earlier string `json:"earlier_day,omitempty"` // the latest recorded day before these
	Unsaved bool   `json:"unsaved"`               // the node cannot write the record
}

// Day is one day in UTC.
type Day struct {
	Day     string `json:"day"`
	Damaged bool   `json:"damaged"`
	Reads   []*Row `json:"reads"`
}

// Row has the fields of custodyv1.PrivilegedRead.
type Row struct {
	ReaderKind   string   `json:"reader_kind"`
	Reader       string   `json:"reader,omitempty"`
	ReaderName   string   `json:"reader_name,omitempty"`
	What         string   `json:"what"`
	FirstMs      uint64   `json:"first_ms"`
	LastMs       uint64   `json:"last_ms"`
	Answers      uint64   `json:"answers"`
	Ranges       []Range  `json:"ranges,omitempty"`
	RangesJoined bool     `json:"ranges_joined"`
	Subjects     []string `json:"subjects,omitempty"`
	MoreSubjects bool     `json:"more_subjects"`
}

// Range is a run of entries that includes both ends.
type Range struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// Read collects the days of a query. fetch answers as OperationsService.ListReads does.
func Read(q Query, fetch func(day string) (*custodyv1.ListReadsResponse, error)) (*List, error) {
	if q.Days < 1 {
		return nil, fmt.Errorf("%d days: expected 1 or more", q.Days)
	}
	if _, err := time.Parse(time.DateOnly, q.Until); q.Until != "" && err != nil {
		return nil, fmt.Errorf("%.40q is not a day such as 2027-01-31", q.Until)
	}
	list := &List{Days: []Day{}, Earlier: q.Until}
	for range q.Days {
		response, err := fetch(list.Earlier)
		if err != nil {
			return nil, err
		}
		if response.Day != "" {
			list.Days = append(list.Days, dayOf(response))
		}
		list.Unsaved = list.Unsaved || response.Unsaved
		list.Earlier = response.PreviousDay
		if list.Earlier == "" {
			break
		}
	}
	return list, nil
}

// NameAssociations names the readers that are associations.
func (l *List) NameAssociations(members client.Members) {
	for _, day := range l.Days {
		for _, row := range day.Reads {
			if association, ok := members.Association(row.Reader); ok && row.ReaderKind == "association" {
				row.ReaderName = association.Name
			}
		}
	}
}

func dayOf(response *custodyv1.ListReadsResponse) Day {
	day := Day{Day: response.Day, Damaged: response.Damaged, Reads: []*Row{}}
	for _, r := range response.Reads {
		row := &Row{
			ReaderKind: r.ReaderKind, Reader: r.Reader, ReaderName: r.ReaderName, What: r.What,
			FirstMs: r.FirstMs, LastMs: r.LastMs, Answers: r.Answers,
			RangesJoined: r.RangesJoined, Subjects: r.Subjects, MoreSubjects: r.MoreSubjects,
		}
		for _, entries := range r.Ranges {
			row.Ranges = append(row.Ranges, Range{First: entries.From, Last: entries.To - 1})
		}
		day.Reads = append(day.Reads, row)
	}
	return day
}
