package assemble

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// edit is setMaterials for text that may give the origin of a metal, the row's kind and its Amounts.
// It refuses a weight or origin that would be lost.
func (b billEditor) edit(text string) error {
	kind, text := dialog.CutKind(text)
	amounts, text := dialog.CutAmounts(text)
	typed, err := amounts.ReadTyped()
	if err != nil {
		return err
	}
	var alloys []draft.MetalLine
	parts := strings.Split(text, ";")
	for i, part := range parts {
		part, grades := cutGrades(words.OneLine(part))
		if slices.ContainsFunc(b.Stones, func(s *draft.StoneLine) bool { return s.Text() == part }) ||
			slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Text() == part }) {
			continue
		}
		rest, verb, origin, err := cutOrigin(part)
		metals := parse.MergeMetals(parse.Metals(rest))
		stones := parse.Stones(rest)
		weighed := slices.ContainsFunc(metals, func(a parse.Alloy) bool { return a.Micrograms > 0 }) ||
			slices.ContainsFunc(stones, func(p parse.Part) bool { return p.Micrograms > 0 })
		switch {
		case err != nil:
			return err
		case metals == nil && stones == nil: // setMaterials names the word
		case !weighed && typedWeight.MatchString(rest):
			return fmt.Errorf("solid metal in g or dwt, or stones in ct, in place of %s", terms.Quoted(part))
		case origin == nil:
		case stones != nil && origin.Countries != nil:
			parts[i] = rest + verb + " " + typedgoods.CountryNames(origin.Countries) + strings.Join(grades, "")
		case len(metals) == 1 && typedgoods.IsPrecious(metals[0].Metal):
			alloys = append(alloys, draft.MetalLine{Alloy: metals[0], Origin: origin})
			parts[i] = rest
		default:
			return fmt.Errorf("a country for a stone, or a country or \"recycled\" for one precious metal, in place of %s", terms.Quoted(part))
		}
	}
	if err := b.setMaterials(strings.Join(parts, ";")); err != nil {
		return err
	}
	lines := slices.Clone(b.Metals)
	for _, a := range alloys {
		at := slices.IndexFunc(lines, func(m *draft.MetalLine) bool {
			return m.Metal == a.Metal && m.Fineness == a.Fineness && m.Micrograms == a.Micrograms
		})
		if at >= 0 {
			lines[at].Origin = a.Origin
			lines = slices.Delete(lines, at, at+1)
		}
	}
	b.Typed = typed
	return b.setKind(kind)
}

// setMaterials replaces the bill by typed text and clears its doubts. Call it between gather and register.
// A material that stays keeps what other columns say of it, such as grades and origin.
// After an error, which says what was expected, the bill is unchanged.
func (b billEditor) setMaterials(text string) error {
	var metals []*draft.MetalLine
	var stones []*draft.StoneLine
	oldMetals := slices.Clone(b.Metals)
	oldStones := slices.Clone(b.Stones)
	text = strings.ToLower(text)
	open := strings.Contains(text, parse.MoreParts)
	for part := range strings.SplitSeq(strings.NewReplacer(parse.MoreParts, "", "\n", ";").Replace(text), ";") {
		if part = strings.Trim(words.OneLine(part), ", "); part == "" {
			continue
		}
		part, grades := cutGrades(part)
		if m, ok := take(&oldMetals, func(m *draft.MetalLine) bool { return strings.EqualFold(m.Text(), part) }); ok {
			metals = append(metals, &m)
			continue
		}
		if s, ok := take(&oldStones, func(s *draft.StoneLine) bool { return strings.EqualFold(s.Text(), part) }); ok {
			if err := setGrades([]*draft.StoneLine{&s}, grades); err != nil {
				return err
			}
			stones = append(stones, &s)
			continue
		}
		alloys, parts, err := typedMaterials(part)
		if err != nil {
			return err
		}
		for _, alloy := range alloys {
			m, _ := take(&oldMetals, func(m *draft.MetalLine) bool { return m.Metal == alloy.Metal })
			m.Alloy = alloy
			metals = append(metals, &m)
		}
		for _, p := range parts {
			s, _ := take(&oldStones, func(s *draft.StoneLine) bool { return s.SameKind(p) })
			p.Doubtful = p.Doubtful || strings.Contains(part, draft.NatureUnknown) || s.Nature > terms.Natural
			p.Treated = cmp.Or(p.Treated, s.Treated)
			if s.Part = p; p.Countries != nil {
				s.OriginColumns = nil
			}
			stones = append(stones, &s)
		}
		if err := setGrades(stones[len(stones)-len(parts):], grades); err != nil {
			return err
		}
	}
	if metals == nil && stones == nil && !open {
		return errors.New(`materials such as "14K gold; 12 diamonds 0.50 ct", or "` + parse.MoreParts + `"`)
	}
	b.Metals = metals
	b.Stones = stones
	b.Incomplete = open
	b.Loose = (b.Loose || b.MeantLoose) && mayBeLoose(b.Bill)
	b.Materials.Doubts = nil
	b.AddBaseMetal()
	return nil
}

// typedGrade captures the name and the value of a grade, as in "diamond 1 ct, color G, clarity VS1".
var typedGrade = lazyregexp.New(`(?i), *(shape|colou?r|clarity|cut):? +([^,]+)`)

// cutGrades takes the grades out of one typed material. Each of them is a match of typedGrade.
func cutGrades(part string) (rest string, grades []string) {
	rest = typedGrade.ReplaceAllStringFunc(part, func(clause string) string {
		isNoGrade := parse.TopicsOf(clause).Has(parse.Treatment) || strings.Contains(parse.Key(clause), "change")
		if isNoGrade { // "clarity enhanced", "color change"
			return clause
		}
		grades = append(grades, clause)
		return ""
	})
	if parse.Stones(rest) == nil { // the color of gold is no grade
		return part, nil
	}
	return rest, grades
}

// setGrades puts typed grades in place of those from the row's columns. The value "unknown" removes a grade.
func setGrades(stones []*draft.StoneLine, grades []string) error {
	for _, clause := range grades {
		match := typedGrade.FindStringSubmatch(clause)
		name, text := strings.ToLower(match[1]), strings.TrimSpace(match[2])
		if len(stones) != 1 || stones[0].Material == terms.OtherMaterial {
			return fmt.Errorf("one kind of stone before its %s", name)
		}
		s := stones[0]
		grade, read, example := &s.Colour, parse.Colour, "G or blue"
		switch name {
		case "shape":
			grade, read, example = &s.Shape, parse.Shape, "oval"
		case "clarity":
			grade, read, example = &s.Clarity, parse.Clarity, "VS1"
		case "cut":
			grade, read, example = &s.Cut, parse.Cut, "excellent"
			s.IsCutTyped = true
		}
		if text == dialog.UnknownAnswer {
			*grade = ""
			continue
		}
		word, err := read(text)
		if err != nil || word == "" {
			return fmt.Errorf(`a %s such as %s, or "unknown", in place of %s`, name, example, terms.Quoted(text))
		}
		if *grade = word; parse.IsLetterGrade(s.Colour) && s.Material != terms.Diamond {
			return fmt.Errorf("a color in words in place of %s: letters are grades of diamonds only", terms.Quoted(text))
		}
	}
	return nil
}

func typedMaterials(text string) ([]parse.Alloy, []parse.Part, error) {
	st := parse.ReadStatement(strings.NewReplacer(draft.NatureUnknown, "", "weight unknown", "", "origin unknown", "", "farmed in", "from").Replace(text))
	if left := slices.Concat(st.Unknown, st.Hedged, st.Unnamed); len(left) > 0 {
		if note := parse.Annotation(text); note.Treated && note.Treatments == nil {
			return nil, nil, errors.New(`the treatment itself, as in "diamond, filled" or "diamond, laser drilled"`)
		}
		return nil, nil, fmt.Errorf(`one known metal or stone, "other gem" or "other material" in place of %s`, terms.Quoted(strings.Join(left, ", ")))
	}
	alloys := parse.MergeMetals(parse.Metals(text))
	parts := parse.TypedStones(text)
	if at := slices.IndexFunc(parts, func(p parse.Part) bool { return p.Places != nil }); at >= 0 {
		return nil, nil, fmt.Errorf(`a country after its stone, as in "ruby from Kenya", in place of %s`, terms.Quoted(parts[at].Places[0]))
	}
	if alloys == nil && parts == nil {
		return nil, nil, fmt.Errorf(`a metal, a stone, "other gem" or "other material" in place of %s`, terms.Quoted(text))
	}
	return alloys, parts, nil
}

// take removes the first line that matches, and returns a copy of it.
func take[T any](lines *[]*T, matches func(*T) bool) (line T, ok bool) {
	at := slices.IndexFunc(*lines, matches)
	if at >= 0 {
		line = *(*lines)[at]
		*lines = slices.Delete(*lines, at, at+1)
	}
	return line, at >= 0
}

var (
	typedSource = lazyregexp.New(`(?i)\b(?:100 ?% )?recycled\b|\b(from|(?:mined|farmed|grown) in) (.+)$`)
	typedWeight = lazyregexp.New(`(?i)\d ?(g|grams?|kg|dwt|ozt|cts?|ctw|cttw|carats?) *(,|$)`)
)

// setKind makes the row what the shop has chosen, whatever its cells suggest.
func (b billEditor) setKind(kind dialog.RowKind) error {
	switch {
	case kind == "":
		return nil
	case kind == dialog.Pieces:
		b.Loose, b.MeantLoose, b.Form = false, false, terms.Finished
		return nil
	case !mayBeLoose(b.Bill):
		return errors.New("one kind of stone and no metal, since you said that these are loose")
	case kind == dialog.Stones && b.Stones[0].Count > 1, kind == dialog.Parcels && b.Stones[0].Count == 1:
		return errors.New("one stone for a single stone, and more than one for a parcel")
	}
	b.Loose, b.ChosenKind = true, kind
	return nil
}

// cutOrigin takes "recycled" or "from Peru" out of one material. The origin is nil if there is none.
func cutOrigin(part string) (rest, verb string, origin *typedgoods.Origin, err error) {
	rest = typedSource.ReplaceAllString(part, "")
	said := typedSource.FindAllStringSubmatch(part, -1)
	switch {
	case said == nil:
		return rest, "", nil, nil
	case len(said) > 1:
		return "", "", nil, fmt.Errorf(`either "recycled" or a mining country in %s`, terms.Quoted(part))
	case said[0][2] == "":
		return rest, "", &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED}, nil
	}
	countries, err := parse.Countries(said[0][2])
	if err != nil || countries == nil {
		return "", "", nil, fmt.Errorf("only a country at the end, in place of %s", terms.Quoted(said[0][2]))
	}
	return rest, said[0][1], &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries}, nil
}
