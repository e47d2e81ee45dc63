package stockimport

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Edit is a row's materials as a form has them.
type Edit struct {
	Parts []EditPart
	dialog.Amounts
	Open  bool // there may be other parts
	Skip  bool
	Kind  dialog.RowKind // Pieces, Stones or Parcels; if it is empty, the materials decide
	Reset bool           // back to what the list says
}

// EditPart is one material.
type EditPart struct{ Material, Weight, Origin string }

var (
	weightInPart = lazyregexp.New(`(?i) (\d*[.,/]?\d+ ?(?:g|grams?|kg|dwt|ozt|cts?|ctw|cttw|carats?))(,|$)`)
	originInPart = lazyregexp.New(`(?i), (?:from (.+)|(recycled|(?:mined|farmed|grown) in .+))$`)
)

// EditOf splits materials as stocklist writes them.
func EditOf(text string) (e Edit) {
	e.Kind, text = dialog.CutKind(text)
	e.Amounts, text = dialog.CutAmounts(text)
	for part := range strings.SplitSeq(text, ";") {
		p := EditPart{Material: words.OneLine(part)}
		if m := originInPart.FindStringSubmatch(p.Material); m != nil {
			p.Material = strings.TrimSuffix(p.Material, m[0])
			p.Origin = m[1] + m[2]
		}
		if at := weightInPart.FindStringSubmatchIndex(p.Material); at != nil && !strings.Contains(p.Material[:at[0]], ",") {
			p.Weight = p.Material[at[2]:at[3]]
			p.Material = p.Material[:at[0]] + p.Material[at[3]:]
		}
		if strings.EqualFold(p.Material, parse.MoreParts) {
			e.Open = true
		} else if p != (EditPart{}) {
			e.Parts = append(e.Parts, p)
		}
	}
	return e
}

const loose = "loose"

// Form returns what the row's fields show.
func (r GridRow) Form() Edit {
	if r.Rejection != "" {
		return r.Draft
	}
	e := EditOf(r.Text())
	e.Skip = r.Answer == dialog.Skip
	if slices.Contains(EditKinds, r.Kind) {
		e.Kind = r.Kind
	}
	return e
}

// EditKinds are what an edit can make of a row.
var EditKinds = []dialog.RowKind{dialog.Pieces, dialog.Stones, dialog.Parcels}

// Digest differs between different edits.
func (e Edit) Digest() string { return digest(fmt.Sprintf("%#v", e)) }

func digest(text string) string { return fmt.Sprintf("%.4x", sha256.Sum256([]byte(text))) }

// answer returns the edit without its kind.
func (e Edit) answer() (string, error) {
	switch {
	case e.Reset:
		return "", nil
	case e.Skip:
		return dialog.Skip, nil
	}
	var parts []string
	for _, p := range e.Parts {
		text, err := p.text()
		if err != nil {
			return "", err
		}
		parts = append(parts, text)
	}
	if e.Open {
		parts = append(parts, parse.MoreParts)
	}
	text := strings.Join(parts, "; ")
	if text == "" {
		return "", errors.New("name a material, or say that there may be other parts")
	}
	if text = e.Amounts.AddTo(text); len(text) > textBytesMax {
		return "", errors.New("the materials are too long; name only metals and stones")
	}
	return text, nil
}

func (p EditPart) text() (string, error) {
	if p.Material == "" {
		return "", fmt.Errorf("%.40q has no material; name one, or empty all three fields", words.Join(" ", p.Weight, p.Origin))
	}
	if p.Weight != "" && weightInPart.FindString(" "+p.Weight) != " "+p.Weight {
		return "", fmt.Errorf("found %.40q, expected a weight with its unit, such as 2.4 g, 1.5 dwt or 0.50 ct", p.Weight)
	}
	if p.Origin != "" && !originInPart.MatchString(", "+p.Origin) {
		p.Origin = "from " + p.Origin
	}
	name, details, _ := strings.Cut(p.Material, ",")
	return words.Join(", ", words.Join(" ", name, p.Weight), strings.TrimSpace(details), p.Origin), nil
}

// ListedOrigin returns the origin that is recorded for a part whose own field is empty, or "".
func (r GridRow) ListedOrigin(p EditPart) string {
	kind := func(p EditPart) string {
		if stones := parse.Stones(p.Material); len(stones) > 0 {
			return fmt.Sprint(stones[0].Material, stones[0].Species)
		}
		if metals := parse.MergeMetals(parse.Metals(p.Material)); len(metals) > 0 {
			return metals[0].Metal.String()
		}
		return p.Material
	}
	var origins []string
	for _, recorded := range EditOf(r.Bill).Parts {
		if kind(recorded) == kind(p) {
			origins = append(origins, strings.TrimPrefix(recorded.Origin, "mined in "))
		}
	}
	if origins = slices.Compact(origins); len(origins) != 1 {
		return ""
	}
	return origins[0]
}
