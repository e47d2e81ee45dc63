package stocklist

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	typedSource = lazyregexp.New(`(?i)\b(?:100 ?% )?recycled\b|\b(from|(?:mined|farmed|grown) in) (.+)$`)
	typedWeight = lazyregexp.New(`(?i)\d ?(g|grams?|kg|dwt|ozt|cts?|ctw|cttw|carats?) *(,|$)`)
)

// edit is setMaterials for text that may give the origin of a metal, the row's kind and its Amounts.
// It refuses a weight or origin that would be lost.
func (b billEditor) edit(text string) error {
	kind, text := CutKind(text)
	amounts, text := CutAmounts(text)
	typed, err := amounts.read()
	if err != nil {
		return err
	}
	var alloys []metalLine
	parts := strings.Split(text, ";")
	for i, part := range parts {
		part, grades := cutGrades(words.OneLine(part))
		if slices.ContainsFunc(b.stones, func(s *stoneLine) bool { return s.text() == part }) ||
			slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.text() == part }) {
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
			return fmt.Errorf("solid metal in g or dwt, or stones in ct, in place of %s", quoted(part))
		case origin == nil:
		case stones != nil && origin.Countries != nil:
			parts[i] = rest + verb + " " + typedgoods.CountryNames(origin.Countries) + strings.Join(grades, "")
		case len(metals) == 1 && typedgoods.IsPrecious(metals[0].Metal):
			alloys = append(alloys, metalLine{Alloy: metals[0], origin: origin})
			parts[i] = rest
		default:
			return fmt.Errorf("a country for a stone, or a country or \"recycled\" for one precious metal, in place of %s", quoted(part))
		}
	}
	if err := b.setMaterials(strings.Join(parts, ";")); err != nil {
		return err
	}
	lines := slices.Clone(b.metals)
	for _, a := range alloys {
		at := slices.IndexFunc(lines, func(m *metalLine) bool {
			return m.Metal == a.Metal && m.Fineness == a.Fineness && m.Micrograms == a.Micrograms
		})
		if at >= 0 {
			lines[at].origin = a.origin
			lines = slices.Delete(lines, at, at+1)
		}
	}
	b.typed = typed
	return b.setKind(kind)
}

// kindPhrases begin typed materials that also say what the row is.
var kindPhrases = map[RowKind]string{Pieces: "as a piece", Stones: "as one stone", Parcels: "as a parcel"}

// WithKind returns typed materials that make their row a piece, a single stone or a parcel. Any other kind adds nothing.
func WithKind(kind RowKind, materials string) string {
	return words.Join("; ", kindPhrases[kind], materials)
}

// CutKind is the reverse of WithKind.
func CutKind(text string) (_ RowKind, materials string) {
	first, rest, _ := strings.Cut(text, ";")
	for kind, phrase := range kindPhrases {
		if strings.EqualFold(words.OneLine(first), phrase) {
			return kind, strings.TrimSpace(rest)
		}
	}
	return "", text
}

// setKind makes the row what the shop has chosen, whatever its cells suggest.
func (b billEditor) setKind(kind RowKind) error {
	switch {
	case kind == "":
		return nil
	case kind == Pieces:
		b.loose, b.meantLoose, b.form = false, false, finished
		return nil
	case !b.mayBeLoose():
		return errors.New("one kind of stone and no metal, since you said that these are loose")
	case kind == Stones && b.stones[0].Count > 1, kind == Parcels && b.stones[0].Count == 1:
		return errors.New("one stone for a single stone, and more than one for a parcel")
	}
	b.loose, b.chosenKind = true, kind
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
		return "", "", nil, fmt.Errorf(`either "recycled" or a mining country in %s`, quoted(part))
	case said[0][2] == "":
		return rest, "", &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED}, nil
	}
	countries, err := parse.Countries(said[0][2])
	if err != nil || countries == nil {
		return "", "", nil, fmt.Errorf("only a country at the end, in place of %s", quoted(said[0][2]))
	}
	return rest, said[0][1], &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries}, nil
}
