package shipping

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
)

// numbered splits a number of a series, such as AL-0104, into its prefix and its counter.
var numbered = regexp.MustCompile(`^(.*?)(\d{1,15})$`)

// seriesSample is how many of the latest numbers decide which series is in use.
const seriesSample = 50

// NextStockNumbers returns count unused stock numbers that continue the book's series. It reserves nothing.
func (s *Service) NextStockNumbers(count int) ([]string, error) {
	var used []string
	err := s.core.Book.Items(func(i book.Item) error {
		if i.Stock != "" {
			used = append(used, i.Stock)
		}
		return nil
	})
	return continueSeries(used, "S-0000", count), err
}

// continueSeries returns the count numbers after the highest of the series that the end of used has most often.
// Without a series it continues start. Numbers of parts, such as C-1.2, form no series.
func continueSeries(used []string, start string, count int) []string {
	last := numbered.FindStringSubmatch(start)
	votes, most := map[string]int{}, 0
	for _, number := range used[max(0, len(used)-seriesSample):] {
		if m := numbered.FindStringSubmatch(number); m != nil && !strings.HasSuffix(m[1], ".") {
			if votes[m[1]]++; votes[m[1]] >= most {
				last, most = m, votes[m[1]]
			}
		}
	}
	var highest uint64
	for _, number := range used {
		if m := numbered.FindStringSubmatch(number); m != nil && strings.EqualFold(m[1], last[1]) {
			counter, _ := strconv.ParseUint(m[2], 10, 64)
			highest = max(highest, counter)
		}
	}
	width := 0
	if last[2][0] == '0' {
		width = len(last[2])
	}
	next := make([]string, count)
	for i := range next {
		next[i] = fmt.Sprintf("%s%0*d", last[1], width, highest+1+uint64(i))
	}
	return next
}
