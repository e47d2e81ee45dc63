package office

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

const (
	tableMembersMax = 10_000
	nameBytesMax    = 256
)

// SponsorNames lists the member's associations, and marks those that have suspended it.
func (m Member) SponsorNames() string {
	var names []string
	for _, s := range m.Sponsors {
		if s.Suspended {
			s.Name += " (suspended)"
		}
		names = append(names, s.Name)
	}
	return strings.Join(names, ", ")
}

// WriteMembers writes members as CSV in which no cell is a formula.
func WriteMembers(w io.Writer, members []Member) error {
	var columns []sheet.Column
	for header := range strings.SplitSeq("Party,Name,Role,Country,State,Sponsors,Release,Rules,Last contact,Last backup", ",") {
		columns = append(columns, sheet.Column{Header: header})
	}
	var rows [][]string
	for _, m := range members {
		row := []string{m.Party.String(), m.Name, m.Role, m.Country, string(m.State), m.SponsorNames()}
		rows = append(rows, append(row, activityCells(m)...))
	}
	return sheet.Write(w, sheet.Format{}, columns, rows)
}

func activityCells(m Member) []string {
	a := m.Activity
	switch {
	case a == nil && m.Own:
		return []string{unknown, unknown, unknown, unknown}
	case a == nil:
		return []string{"", "", "", ""}
	case a.Rules() == 0:
		return []string{unknown, unknown, a.LastContact(), a.LastBackup()}
	}
	return []string{a.Releases(), fmt.Sprint(a.Rules()), a.LastContact(), a.LastBackup()}
}

// ReadMembers reads the column Party of a table, and the column Name if there is one. It sets no other field.
func ReadMembers(content []byte, encoding string) ([]Member, error) {
	isParty := func(cell string) bool { return strings.EqualFold(words.OneLine(cell), "party") }
	isName := func(cell string) bool { return strings.EqualFold(words.OneLine(cell), "name") }
	isHeader := func(cell string) bool { return isParty(cell) || isName(cell) }
	sheets, err := sheet.Read(content, sheet.Format{Encoding: encoding}, isHeader)
	if err != nil {
		return nil, err
	}
	table := sheets[0]
	header, _ := table.Header(isHeader)
	partyColumn, nameColumn := slices.IndexFunc(header.Cells, isParty), slices.IndexFunc(header.Cells, isName)
	switch {
	case partyColumn < 0:
		return nil, errors.New(`the list has no column "Party"; ask the members' association to export its list of members`)
	case table.EncodingNote != "" && encoding == "": // Nobody sees the names before they are stored.
		return nil, fault.New(enroll.UnsureEncoding, "", "the list is not in Unicode, and was %s", table.EncodingNote).With("encoding", table.Format.Encoding)
	}
	var members []Member
	for row := range table.Rows {
		if row.Line <= header.Line || row.Filled() == 0 && row.Broken == 0 && row.Unsaved == nil {
			continue
		}
		member, err := readMember(row, partyColumn, nameColumn)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", row.Line, err)
		}
		if members = append(members, member); len(members) > tableMembersMax {
			return nil, fault.New(fault.Invalid, "", "the list has more than %d members; split it", tableMembersMax)
		}
	}
	if len(members) == 0 {
		return nil, errors.New("the list has only a header")
	}
	return members, nil
}

func readMember(row sheet.Row, partyColumn, nameColumn int) (m Member, err error) {
	if nameColumn >= 0 {
		m.Name = words.OneLine(row.Cell(nameColumn))
	}
	switch {
	case row.Unsaved != nil:
		return m, sheet.ErrUnsaved
	case row.Broken > 0:
		return m, fmt.Errorf("a quotation mark is missing or too many; correct cell %d", row.Broken)
	case len(m.Name) > nameBytesMax:
		return m, fmt.Errorf("the name is longer than %d bytes", nameBytesMax)
	}
	m.Party, err = ledger.ParsePartyID(words.Unspaced(row.Cell(partyColumn)))
	return m, err
}
