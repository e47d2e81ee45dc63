package api

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
)

// takeAnswerFile records every answer, reply and declaration in the file of a request.
func takeAnswerFile(c *call, in AnswerRequest) (r AnswerResult, err error) {
	contents := transfer.ReadContents(in.File.file(), "")
	switch count := len(contents.Enclosures); {
	case count == 0:
		return r, invalid("file", errNoRequest)
	case count == 1:
		r, err = takeEnclosure(c, contents.Enclosures[0], in)
	case in.Supplier != "" || in.Invoice != "" || len(in.Matches) > 0:
		return r, invalid("file", fmt.Errorf("the file has %d answers; leave out supplier, invoice and matches, which are for one", count))
	default:
		r, err = takeSeveral(c, contents, in)
	}
	for _, notice := range contents.Notices() {
		r.Warnings = append(r.Warnings, c.warnings([]business.Warning{{Code: transfer.NotImported, Routine: true, Message: notice}})...)
	}
	return r, err
}

func takeEnclosure(c *call, e transfer.Enclosure, in AnswerRequest) (AnswerResult, error) {
	if e.Err != nil {
		return AnswerResult{}, e.Err
	}
	if e.Declaration != nil {
		return takeDeclaration(c, e.Declaration, in)
	}
	answer, err := c.shop.Supplier.PlanReturned(c.ctx, e.Returned)
	if err != nil {
		return AnswerResult{}, err
	}
	return takeAnswer(c, answer, in)
}

// takeSeveral adds up the results of the enclosures. If some fail, it still records the others, and returns the
// problem of the first failure, with the details and warnings of all failures.
func takeSeveral(c *call, contents transfer.Contents, in AnswerRequest) (sum AnswerResult, _ error) {
	var failed *Problem
	for n, e := range contents.Enclosures {
		r, err := takeEnclosure(c, e, in)
		if err == nil {
			sum.add(r)
			continue
		}
		p := c.problemOf(err)
		detail := fmt.Sprintf("%s: %s", contents.Title(n), p.Detail)
		if failed == nil {
			failed = p
			failed.Detail = detail
		} else {
			failed.Detail += ". And " + detail
			failed.Warnings = append(failed.Warnings, p.Warnings...)
		}
	}
	if failed != nil {
		failed.Others = &sum
		return sum, failed
	}
	return sum, nil
}

func (r *AnswerResult) add(other AnswerResult) {
	r.Warnings = append(r.Warnings, other.Warnings...)
	r.Recorded += other.Recorded
	r.Registered += other.Registered
	r.Unchanged += other.Unchanged
	r.Sold += other.Sold
	r.Withheld = append(r.Withheld, other.Withheld...)
	r.Questions = append(r.Questions, other.Questions...)
	r.BadRows = append(r.BadRows, other.BadRows...)
}
