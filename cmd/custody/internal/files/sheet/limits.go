package sheet

import (
	"errors"
	"fmt"
	"io"
)

// Limits of a workbook, each inclusive and for all sheets together. A refusal names the limit. That of rows holds for a
// text too.
const (
	unpackedBytesMax = 256 << 20 // of the parts that are read
	textBytesMax     = 64 << 20  // of all cells, and again of the shared strings
	rowsMax          = 250_000
	columnsMax       = 20_000
	cellsMax         = 10_000_000 // with the empty ones that a reader has to visit
	cellBytesMax     = 128 << 10  // Excel allows 32,767 characters
	stringsMax       = 2_000_000
	stylesMax        = 100_000 // Excel allows 65,490
	formatsMax       = 5_000
	formatFieldsMax  = 24 // such as dd or #,##0; excelize takes microseconds for each, in every cell
	sheetsMax        = 1_000
	partsMax         = 200_000 // each picture is one
	relationsMax     = 10_000

	elementsMax       = 12_000_000
	depthMax          = 100
	tokenBytesMax     = 4 << 20
	attributeBytesMax = 1 << 10 // of those that are used

	// A small file may cause little work: each limit is a base plus a multiple of its size. Deflate reaches about 1,000.
	unpackedBase  = 8 << 20
	textBase      = 1 << 20
	expansionMax  = 200
	formattingMax = 20 // bytes of number formats that are applied
)

// ErrTooLarge reports a workbook that exceeds a limit.
var ErrTooLarge = errors.New("this workbook is too large to read")

// quota counts toward one limit.
type quota struct {
	used, limit int
	unit        string
}

func (q *quota) add(count int) error {
	q.used += count
	return checkLimit(q.used, q.limit, q.unit)
}

func checkLimit(count, limit int, unit string) error {
	if count <= limit {
		return nil
	}
	return fmt.Errorf(`%w: it has more than %d %s; copy only the list into a new workbook, or save it as "CSV UTF-8"`,
		ErrTooLarge, limit, unit)
}

// quotas are the limits that span the parts of a workbook.
type quotas struct{ unpacked, elements, sharedText, text, formatting, rows, columns, cells quota }

func newQuotas(fileBytes int) quotas {
	expanded := expansionMax * min(fileBytes, unpackedBytesMax/expansionMax)
	text := quota{limit: min(textBase+expanded, textBytesMax), unit: "bytes of text"}
	return quotas{
		unpacked:   quota{limit: min(unpackedBase+expanded, unpackedBytesMax), unit: "bytes when unpacked"},
		elements:   quota{limit: elementsMax, unit: "cells, values and formats"},
		sharedText: text,
		text:       text,
		formatting: quota{limit: textBase + formattingMax*min(fileBytes, textBytesMax), unit: "bytes of number formats in its cells"},
		rows:       quota{limit: rowsMax, unit: "rows"},
		columns:    quota{limit: columnsMax, unit: "columns in all sheets"},
		cells:      quota{limit: cellsMax, unit: "cells, counting empty ones to the left of the last column"},
	}
}

// tokenLimiter keeps the XML parser from buffering an endless tag, text or comment.
type tokenLimiter struct {
	io.Reader
	pending int // bytes read since the last token
}

func (r *tokenLimiter) Read(p []byte) (int, error) {
	if err := r.check(); err != nil {
		return 0, err
	}
	n, err := r.Reader.Read(p)
	r.pending += n
	return n, err
}

func (r *tokenLimiter) check() error {
	return checkLimit(r.pending, tokenBytesMax, "bytes in one entry")
}
