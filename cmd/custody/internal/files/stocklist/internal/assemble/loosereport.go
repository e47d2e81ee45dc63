package assemble

import (
	"cmp"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

const labAlone = "a laboratory without a report number is not registered"

// readReport reads laboratory, report number and inscription.
func (r looseReader) readReport() {
	lab, number := r.lab()
	c := r.Column("lab")
	for _, own := range r.ByField["report"] {
		text := r.Text(own)
		if text == "" {
			continue
		}
		if number != "" {
			r.Partly = append(r.Partly, own)
			continue
		}
		prefix, found, err := parse.Report(text)
		if !r.Accept(own, err) {
			return
		}
		if lab != "" && !strings.HasPrefix(lab, prefix) && !strings.HasPrefix(prefix, lab) { // EGL stands before the numbers of all its branches
			r.Fail(own, "a report of "+lab+", as the row says")
		}
		c, lab, number = own, cmp.Or(lab, prefix, labInHeader(own)), found
	}
	inscription := r.inscription(number)
	_, inscribed := r.Cell("inscription")
	if grown := typedgoods.GrownNumber.MatchString; r.Register.Nature == terms.Natural && (grown(number) || grown(strings.ToUpper(parse.Key(inscribed)))) {
		r.Fail(cmp.Or(c, r.Column("inscription")), "the report of a natural stone: numbers with LG are for laboratory-grown ones; say so in a column nature")
	}
	if lab == "" && number != "" {
		lab, _ = parse.Lab(r.List.Answers[dialog.KeyLab])
	}
	switch {
	case lab == "" && number != "":
		r.KeepPrivately(c, "a number without a laboratory is not registered")
		r.Questions = append(r.Questions, dialog.AskLab)
	case lab == "" && inscription != "":
		r.KeepPrivately(r.Column("inscription"), "a number without a laboratory is not registered")
	case lab != "" && number == "" && inscription == "":
		r.KeepPrivately(cmp.Or(r.Column("lab"), c), labAlone)
	default:
		r.Register.OutsideIds = typedgoods.OutsideIDs(lab, number, inscription)
	}
	if lab == "GIA" && number != "" && !typedgoods.GIANumber.MatchString(number) {
		r.Warn(typedgoods.NotGIA, number)
	}
}

// lab reads the laboratory, and the number if it stands in the same cell.
func (r looseReader) lab() (lab, number string) {
	c, text := r.Cell("lab")
	if text == "" {
		return "", ""
	}
	lab, known := parse.Lab(text)
	if yes, _ := parse.YesNo(text); yes {
		r.KeepPrivately(c, "this names no laboratory; if it means laboratory-grown, call the column Lab Grown")
	}
	if known {
		return lab, ""
	}
	if first, rest, ok := strings.Cut(strings.Join(parse.Words(text), " "), " "); ok && terms.IsLab(first) && parse.GrownCode(rest) {
		lab, _ = parse.Lab(first) // "IGI-LG"
		return lab, ""
	}
	if named, number, err := parse.Report(text); err == nil && named != "" {
		return named, number
	}
	if !strings.ContainsFunc(lab, unicode.IsLetter) || terms.IsNature(text) {
		r.Fail(c, "a laboratory such as GIA, IGI or HRD")
	}
	r.Warn("a laboratory that this program does not know; it is registered as written", lab)
	return lab, ""
}

// labInHeader gives the laboratory of a header such as "GIA No".
func labInHeader(c *table.Column) string {
	if lab, known := parse.Lab(c.Key[:min(len(c.Key), 3)]); known {
		return lab
	}
	return ""
}

// inscription gives an inscription that identifies the stone. Most cells say yes, or name a brand.
func (r looseReader) inscription(report string) string {
	c, text := r.Cell("inscription")
	if text == "" || terms.IsYesNo(text) {
		return ""
	}
	whole, err := parse.WholeNumber(text)
	code := strings.ToUpper(parse.Key(whole))
	// A stone that was graded twice bears the other laboratory's number. Under the plain header,
	// which earlier versions read too, the row's laboratory is the issuer by definition.
	foreign := c.Key != "inscription" && c.Rank > 0 && (report == "" || !strings.HasSuffix(code, report))
	identifiesNothing := err != nil || foreign || r.Register.Count > 1 || !inscriptionForm.MatchString(code) || strings.ContainsAny(whole, "&,")
	if identifiesNothing {
		r.KeepPrivately(c, "this is not just the laboratory's number for this stone")
		return ""
	}
	return code
}

var inscriptionForm = lazyregexp.New(`^[A-Z0-9]{0,28}\d{3}[A-Z]?$`)
