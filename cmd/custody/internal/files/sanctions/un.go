package sanctions

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// unEntry is an INDIVIDUAL or ENTITY of the UN Security Council's consolidated list.
type unEntry struct {
	XMLName       xml.Name
	Reference     string   `xml:"REFERENCE_NUMBER"`
	Program       string   `xml:"UN_LIST_TYPE"`
	First         string   `xml:"FIRST_NAME"`
	Second        string   `xml:"SECOND_NAME"`
	Third         string   `xml:"THIRD_NAME"`
	Fourth        string   `xml:"FOURTH_NAME"`
	Original      []string `xml:"NAME_ORIGINAL_SCRIPT"`
	PersonAliases []string `xml:"INDIVIDUAL_ALIAS>ALIAS_NAME"`
	EntityAliases []string `xml:"ENTITY_ALIAS>ALIAS_NAME"`
}

// unTagsMax bounds the memory that decoding takes.
const unTagsMax = 1_000_000

func isUN(data []byte) bool {
	return bytes.Contains(data[:min(len(data), 1000)], []byte("<CONSOLIDATED_LIST"))
}

func readUN(data []byte) (t table, err error) {
	if bytes.Count(data, []byte("<"))+bytes.Count(data, []byte("=")) > unTagsMax {
		return table{}, fmt.Errorf("it has more than %d tags, so it is not the UN's list; download it again", unTagsMax)
	}
	decoder := xml.NewDecoder(bytes.NewReader(data))
	for {
		token, err := decoder.Token()
		if end, ok := token.(xml.EndElement); ok && end.Name.Local == "CONSOLIDATED_LIST" {
			return t, nil
		}
		var entry unEntry
		switch start, _ := token.(xml.StartElement); start.Name.Local {
		case "CONSOLIDATED_LIST":
			if at := slices.IndexFunc(start.Attr, func(a xml.Attr) bool { return a.Name.Local == "dateGenerated" }); at >= 0 {
				t.day = start.Attr[at].Value
			}
		case "INDIVIDUAL", "ENTITY":
			err = decoder.DecodeElement(&entry, &start)
		}
		if err != nil {
			return table{}, fmt.Errorf("the UN's list is cut off or was changed (%w); download it again", err)
		}
		if names := entry.names(); names != nil {
			line, _ := decoder.InputPos()
			if err := checkRow(line, len(t.rows), names...); err != nil {
				return table{}, err
			}
			t.rows = append(t.rows, Row{
				ID:      fmt.Sprintf("%.40s", words.OneLine(entry.Reference)),
				Text:    names[0],
				Aliases: names[1:],
				Type:    map[string]string{"INDIVIDUAL": "individual"}[entry.XMLName.Local],
				Details: fmt.Sprintf("%.200s", words.After("program ", words.OneLine(entry.Program))),
			})
		}
	}
}

func (e unEntry) names() (names []string) {
	full := words.Join(" ", e.First, e.Second, e.Third, e.Fourth)
	for _, text := range slices.Concat([]string{full}, e.Original, e.PersonAliases, e.EntityAliases) {
		for name := range strings.SplitSeq(text, ";") {
			if name = words.OneLine(strings.Join(strings.Fields(name), " ")); name != "" {
				names = append(names, name)
			}
		}
	}
	return names
}
