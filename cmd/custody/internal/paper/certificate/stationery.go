package certificate

import (
	"fmt"
	"html/template"
	"regexp"
	"strconv"
	"strings"
)

// Stationery is a sheet or roll of labels. The zero value is A4Sheet.
type Stationery struct {
	name, page, advice string
	columns, rows      int
	// In millimetres: a label, the margins of the page, and the gap between columns.
	width, height, top, left, gap float64
}

// The common stationery.
var (
	A4Sheet     = Stationery{"a4", "A4", "A4 sheets of 3 × 7 labels, each 63.5 × 38.1 mm", 3, 7, 63.5, 38.1, 15.1, 7, 2.5}
	LetterSheet = Stationery{"letter", "Letter", "Letter sheets of 3 × 10 labels (Avery 5160)", 3, 10, 66.675, 25.4, 12.7, 4.7625, 3.175}
	// Roll is the usual jewelry tag of 2.2 by 0.5 inches.
	Roll = roll("roll", 56, 13)
)

func roll(name string, width, height float64) Stationery {
	return Stationery{
		name: name, page: fmt.Sprintf("%gmm %gmm", width, height), advice: fmt.Sprintf("a roll of %g × %g mm", width, height),
		columns: 1, rows: 1, width: width, height: height,
	}
}

var rollSize = regexp.MustCompile(`^(\d{2,3}(?:\.\d)?)[x×](\d{2,3}(?:\.\d)?)(?:mm)?$`)

// ParseStationery reads a4, letter, roll, or the size of a roll's label in millimetres, such as 30x15.
func ParseStationery(text string) (Stationery, error) {
	name := strings.ToLower(strings.ReplaceAll(text, " ", ""))
	for _, s := range []Stationery{A4Sheet, LetterSheet, Roll} {
		if s.name == name {
			return s, nil
		}
	}
	if m := rollSize.FindStringSubmatch(name); m != nil {
		width, _ := strconv.ParseFloat(m[1], 64)
		height, _ := strconv.ParseFloat(m[2], 64)
		if width >= 22 && height >= 10 && max(width, height) <= 150 {
			return roll(name, width, height), nil
		}
	}
	return Stationery{}, fmt.Errorf("%.40q: expected a4, letter, roll, or a label's width and height in mm, from 22x10 to 150x150", text)
}

// Name returns what ParseStationery reads.
func (s Stationery) Name() string { return s.orA4().name }

// String says what to put into the printer.
func (s Stationery) String() string { return s.orA4().advice }

// IsRoll reports whether each label is a page.
func (s Stationery) IsRoll() bool { return s.columns == 1 }

func (s Stationery) orA4() Stationery {
	if s == (Stationery{}) {
		return A4Sheet
	}
	return s
}

// style returns the page and the grid. The right margin is left open, so that rounding never shrinks the page.
func (s Stationery) style() template.CSS {
	height := s.height
	if s.IsRoll() {
		height -= .3 // browsers round the page down, and would feed an empty label
	}
	return template.CSS(fmt.Sprintf(`@page { size: %s; margin: %gmm 0 0 %gmm; }
:root { --columns: %d; --width: %gmm; --height: %.4gmm; --gap: %gmm; }`, s.page, s.top, s.left, s.columns, s.width, height, s.gap))
}
