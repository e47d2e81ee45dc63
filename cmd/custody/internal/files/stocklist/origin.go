package stocklist

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const grownIsNotMined = `laboratory-grown goods have no mining country (write "grown in" before it)`

// originReader turns cells into origins, for loose stones and for the parts of a piece alike.
type originReader struct{ *reading }

// statedOrigin gives nil where the cell names no origin that the ledger can hold.
func (r originReader) statedOrigin(c *column) *typedgoods.Origin {
	if origin, says := r.cultivatedCell(c); says {
		return origin
	}
	text, answered := r.raw(c)
	if c.isEmpty(text) && text != "NA" && text != "unknown" {
		return nil
	}
	if kind, _ := c.kinds.read(text, parse.ReadKind); kind.Nature == labGrown {
		return &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN}
	}
	origin, err := c.parseOrigin(text)
	switch {
	case errors.Is(err, parse.ErrNoWord):
		r.keepPrivately(c, "this is no country, so the origin is not claimed")
	case err != nil:
		r.askOrigin(c, err.Error(), parse.TradeCode(text))
	case typedgoods.CultivationOf(r.Register.Nature) != 0 && origin.Countries != nil:
		return r.cultivatedBareOrigin(c, origin.Countries)
	case answered || r.plausible(c, text, origin.Countries):
		return origin
	}
	return nil
}

// plausible doubts two letters that the trade uses otherwise, and places that only trade or cut.
func (r originReader) plausible(c *column, text string, countries []string) bool {
	isDiamond := r.Register.Material == diamond
	for _, code := range countries {
		asCode := slices.Contains(parse.Words(text), strings.ToLower(code))
		mines := !isDiamond || vocabulary.MinesDiamonds(code)
		meant := parse.TradeCode(code)
		mayBeTradeCode := asCode && meant != "" && (!isDiamond || !mines)
		switch {
		case text == "NA":
			r.askOrigin(c, "Namibia or an empty cell: NA may be either", code)
		case mayBeTradeCode:
			r.askOrigin(c, fmt.Sprintf("the country's name: %s is the ISO code of %s, but dealers write it for %s", code, telling.Country(code), telling.Country(meant)), meant, code)
		case !mines && !asCode && !r.isMinedWithoutMines(c, code):
		default:
			if !mines || isDiamond && code == "IN" {
				r.warn("registered as the mining country, though few or no diamonds are mined there", telling.Country(code))
			}
			continue
		}
		return false
	}
	return true
}

func (r originReader) askOrigin(c *column, expected string, codes ...string) {
	text := r.cells.Cell(c.index)
	q := &Question{Key: "origin:" + text, Text: fmt.Sprintf("Where were goods with %s %s mined?", c.text, quoted(text)), Open: true}
	for _, code := range codes {
		if code != "" {
			q.Choices = append(q.Choices, telling.Country(code))
		}
	}
	q.Choices = append(q.Choices, "unknown")
	r.ask(c, expected, q)
}

// nameSource adds mine and producer to an origin that has its mining countries.
func (r originReader) nameSource(c *custodyv1.OriginComponent, mine, producer string) {
	mine, producer = telling.NameIn(words.OneLine(mine)), telling.NameIn(words.OneLine(producer))
	isUnrecordable := func() bool {
		return len(c.Countries) == 0 || (len(c.Countries) > 1 || provenance.Cultivated(c.Kind)) &&
			mine != "" || !isName(mine) || !isName(producer)
	}
	switch {
	case mine+producer == "" || r.list.answers[KeySources] == "private" || r.isExported():
	case isUnrecordable():
		r.warn("a mine or producer is recorded only by a plain name and with its mining country; it is kept in your private book", quoted(strings.TrimSpace(mine+" "+producer)))
	default:
		c.Mine, c.Producer = mine, producer
		r.assume(KeySources, "mines and producers are recorded", "later owners see them", r.unanswered(askSources))
	}
}

// parseOrigin is typedgoods.ParseOrigin for a cell, or else parse.Countries. The caller may change the result.
func (c *column) parseOrigin(text string) (*typedgoods.Origin, error) {
	shared, err := c.origins.read(text, typedgoods.ParseOrigin)
	if err != nil {
		countries, err := parse.Countries(text)
		return &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries}, err
	}
	own := *shared
	own.Countries = slices.Clone(own.Countries)
	return &own, nil
}
