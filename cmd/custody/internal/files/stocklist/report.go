package stocklist

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

var askLab = &Question{Key: KeyLab, Choices: []string{"GIA", "IGI", "HRD"}, Open: true, Optional: true,
	Text: "Some report numbers have no laboratory. If one laboratory issued them all, which?"}

const labAlone = "a laboratory without a report number is not registered"

// readReport reads laboratory, report number and inscription.
func (r looseReader) readReport() {
	lab, number := r.lab()
	c := r.column("lab")
	for _, own := range r.byField["report"] {
		text := r.text(own)
		if text == "" {
			continue
		}
		if number != "" {
			r.partly = append(r.partly, own)
			continue
		}
		prefix, found, err := parse.Report(text)
		if !r.accept(own, err) {
			return
		}
		if lab != "" && !strings.HasPrefix(lab, prefix) && !strings.HasPrefix(prefix, lab) { // EGL stands before the numbers of all its branches
			r.fail(own, "a report of "+lab+", as the row says")
		}
		c, lab, number = own, cmp.Or(lab, prefix, own.labInHeader()), found
	}
	inscription := r.inscription(number)
	_, inscribed := r.cell("inscription")
	if grown := typedgoods.GrownNumber.MatchString; r.Register.Nature == natural && (grown(number) || grown(strings.ToUpper(parse.Key(inscribed)))) {
		r.fail(cmp.Or(c, r.column("inscription")), "the report of a natural stone: numbers with LG are for laboratory-grown ones; say so in a column nature")
	}
	if lab == "" && number != "" {
		lab, _ = parse.Lab(r.list.answers[KeyLab])
	}
	switch {
	case lab == "" && number != "":
		r.keepPrivately(c, "a number without a laboratory is not registered")
		r.questions = append(r.questions, askLab)
	case lab == "" && inscription != "":
		r.keepPrivately(r.column("inscription"), "a number without a laboratory is not registered")
	case lab != "" && number == "" && inscription == "":
		r.keepPrivately(cmp.Or(r.column("lab"), c), labAlone)
	default:
		r.Register.OutsideIds = typedgoods.OutsideIDs(lab, number, inscription)
	}
	if lab == "GIA" && number != "" && !typedgoods.GIANumber.MatchString(number) {
		r.warn(typedgoods.NotGIA, number)
	}
}

// lab reads the laboratory, and the number if it stands in the same cell.
func (r looseReader) lab() (lab, number string) {
	c, text := r.cell("lab")
	if text == "" {
		return "", ""
	}
	lab, known := parse.Lab(text)
	if yes, _ := parse.YesNo(text); yes {
		r.keepPrivately(c, "this names no laboratory; if it means laboratory-grown, call the column Lab Grown")
	}
	if known {
		return lab, ""
	}
	if first, rest, ok := strings.Cut(strings.Join(parse.Words(text), " "), " "); ok && isLab(first) && parse.GrownCode(rest) {
		lab, _ = parse.Lab(first) // "IGI-LG"
		return lab, ""
	}
	if named, number, err := parse.Report(text); err == nil && named != "" {
		return named, number
	}
	if !strings.ContainsFunc(lab, unicode.IsLetter) || isNature(text) {
		r.fail(c, "a laboratory such as GIA, IGI or HRD")
	}
	r.warn("a laboratory that this program does not know; it is registered as written", lab)
	return lab, ""
}

// mayHoldReports is a hint and no decision: the number may be that of a Kimberley Process
// certificate, or of a matching stone.
func (c *column) mayHoldReports() bool {
	return (strings.Contains(c.key, "cert") || strings.Contains(c.key, "report")) && !strings.Contains(c.key, "date") && slices.ContainsFunc(c.samples, isReport)
}

// labInHeader gives the laboratory of a header such as "GIA No".
func (c *column) labInHeader() string {
	if lab, known := parse.Lab(c.key[:min(len(c.key), 3)]); known {
		return lab
	}
	return ""
}

// inscription gives an inscription that identifies the stone. Most cells say yes, or name a brand.
func (r looseReader) inscription(report string) string {
	c, text := r.cell("inscription")
	if text == "" || isYesNo(text) {
		return ""
	}
	whole, err := parse.WholeNumber(text)
	code := strings.ToUpper(parse.Key(whole))
	// A stone that was graded twice bears the other laboratory's number. Under the plain header,
	// which earlier versions read too, the row's laboratory is the issuer by definition.
	foreign := c.key != "inscription" && c.rank > 0 && (report == "" || !strings.HasSuffix(code, report))
	identifiesNothing := err != nil || foreign || r.Register.Count > 1 || !inscriptionForm.MatchString(code) || strings.ContainsAny(whole, "&,")
	if identifiesNothing {
		r.keepPrivately(c, "this is not just the laboratory's number for this stone")
		return ""
	}
	return code
}

var inscriptionForm = lazyregexp.New(`^[A-Z0-9]{0,28}\d{3}[A-Z]?$`)
