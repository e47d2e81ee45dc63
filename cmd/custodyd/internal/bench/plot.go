package bench

import (
	"bufio"
	"fmt"
	"io"
	"slices"
)

// Measures of the plot of rates, in pixels.
const (
	plotWidth     = 800.0
	plotBarsLeft  = 110.0
	plotBarsWidth = 520.0
	plotBarHeight = 15.0
	plotTitleRoom = 38.0
	plotPairGap   = 8.0
)

// plottedLoads are the loads of the plot, each with the load of etcd to which it is compared.
var plottedLoads = []struct{ title, ours, etcd string }{
	{"Writes a second, one in each call", nameUnary, namePut},
	{"Writes a second, in streams or in etcd's transactions of 128", nameStreamed, nameTransaction},
	{"Linearizable reads a second", nameRead, nameGet},
}

// ratePair is one of our rows, with etcd's row for as many clients. The second is nil if etcd did not run.
type ratePair struct{ ours, etcd *Row }

// ratePairs returns the rows of a load. If etcd ran, it returns only the rows that can be compared.
func (r *Report) ratePairs(ours, etcd string) (pairs []ratePair) {
	for i, row := range r.Rows {
		if row.Name != ours {
			continue
		}
		at := slices.IndexFunc(r.Rows, func(other Row) bool { return other.Name == etcd && other.Clients == row.Clients })
		if at >= 0 {
			pairs = append(pairs, ratePair{&r.Rows[i], &r.Rows[at]})
		} else if r.Etcd == nil {
			pairs = append(pairs, ratePair{ours: &r.Rows[i]})
		}
	}
	return pairs
}

// plot draws the median rates beside etcd's as an SVG picture. Each load has its own scale, which begins at 0.
func (r *Report) plot(w io.Writer) error {
	var marks []byte
	y := 0.0
	for _, load := range plottedLoads {
		pairs := r.ratePairs(load.ours, load.etcd)
		if len(pairs) == 0 {
			continue
		}
		highest := 1.0
		for _, pair := range pairs {
			highest = max(highest, pair.ours.Rate)
			if pair.etcd != nil {
				highest = max(highest, pair.etcd.Rate)
			}
		}
		bar := func(row *Row, system, color string) {
			width := plotBarsWidth * row.Rate / highest
			marks = fmt.Appendf(marks, `<rect x="%.0f" y="%.0f" width="%.1f" height="%.0f" fill="%s"/>`+"\n", plotBarsLeft, y, width, plotBarHeight-1, color)
			marks = fmt.Appendf(marks, `<text x="%.1f" y="%.0f">%s %s</text>`+"\n", plotBarsLeft+width+6, y+plotBarHeight-4, count(uint64(row.Rate+0.5)), system)
			y += plotBarHeight
		}
		y += plotTitleRoom
		marks = fmt.Appendf(marks, `<text x="16" y="%.0f" font-size="14" font-weight="600">%s</text>`+"\n", y-10, load.title)
		for _, pair := range pairs {
			clients := count(uint64(pair.ours.Clients)) + " clients"
			if pair.ours.Clients == 1 {
				clients = "1 client"
			}
			marks = fmt.Appendf(marks, `<text x="%.0f" y="%.0f" text-anchor="end">%s</text>`+"\n", plotBarsLeft-8, y+plotBarHeight+3, clients)
			bar(pair.ours, "this ledger", "#1f5fa8")
			if pair.etcd != nil {
				bar(pair.etcd, "etcd", "#9aa5b1")
			}
			y += plotPairGap
		}
	}
	height := y + plotPairGap
	d := bufio.NewWriter(w)
	fmt.Fprintf(d, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %.0f %.0f" width="%.0f" height="%.0f" role="img" font-family="system-ui, Arial, sans-serif" font-size="12">`+"\n", plotWidth, height, plotWidth, height)
	fmt.Fprintf(d, "<title>Median rates of this ledger and of etcd</title>\n<rect width=\"100%%\" height=\"100%%\" fill=\"#ffffff\"/>\n%s</svg>\n", marks)
	return d.Flush()
}
