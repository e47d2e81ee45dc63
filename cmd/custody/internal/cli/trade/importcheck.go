package trade

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/node/client"
)

// overruledSuffix follows a layout to name the book's record of what its answers were given for.
const overruledSuffix = " overruled"

// remember keeps the answers for the next list, with the words that they cover.
func (i *listImport) remember() error {
	l := i.list
	before, err := i.book.Answers(l.Layout + overruledSuffix)
	if err != nil {
		return err
	}
	covered := l.Overruled()
	maps.Copy(covered, before)
	if err := i.book.Remember(l.Layout+overruledSuffix, covered, l.Preview.Format); err != nil {
		return err
	}
	return i.book.Remember(l.Layout, i.answers, l.Preview.Format)
}

// readList reads the list without those remembered answers that would overrule words they were not given for.
func (i *listImport) readList(file *stocklist.File) (*stocklist.List, error) {
	list, err := file.Read(i.answers)
	if err != nil || len(i.report.Remembered) == 0 {
		return list, err
	}
	covered, err := i.book.Answers(file.Layout + overruledSuffix)
	if err != nil {
		return nil, err
	}
	for hash, key := range list.Overruled() {
		if at := slices.Index(i.report.Remembered, key); at >= 0 && covered[hash] == "" {
			i.show(func(w io.Writer) {
				fmt.Fprintf(w, "Your last answer, %q, is not used: this list or its name may say otherwise.\n", key+" = "+i.answers[key])
			})
			i.report.Remembered = slices.Delete(i.report.Remembered, at, at+1)
			delete(i.answers, key)
			return i.readList(file)
		}
	}
	return list, nil
}

// numbersAskedMax is how many of a day's questions one import spends before signing. Afterwards, thefts cost none.
const numbersAskedMax = 25

// warnOfThefts looks up the numbers of a few new lines while a person can still say no.
func (i *listImport) warnOfThefts(ctx context.Context, c *client.Client) {
	if !i.asks {
		i.show(i.report.writeNotCompared)
		return
	}
	var rows []*stocklist.Row
	count := 0
	for row := range i.report.NewRows {
		if count += len(row.Register.OutsideIds); count > numbersAskedMax {
			i.show(i.report.writeNotCompared)
			return
		}
		if len(row.Register.OutsideIds) > 0 {
			rows = append(rows, row)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, claimsWithin)
	defer cancel()
	for _, row := range rows {
		for _, id := range row.Register.OutsideIds {
			found, err := c.FindClaim(ctx, id, client.Linearizable)
			if err != nil {
				i.show(i.report.writeNotCompared)
				return
			}
			if found.Stolen {
				claim := newClaim(id, row.Line)
				claim.Stolen = true
				warnOfClaims(i.app, i.report.File, []format.Claim{claim})
			}
		}
	}
}

func (r *importReport) writeNotCompared(w io.Writer) {
	if r.HasNumbers {
		fmt.Fprintln(w, "Report numbers are not yet compared with stolen goods; that follows signing. 'custody find NUMBER' checks one now.")
	}
}
