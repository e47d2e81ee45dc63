package bench

import "fmt"

// Comparison is one load beside etcd's, round by round.
type Comparison struct {
	Name    string `json:"name"`
	Etcd    string `json:"etcd"`
	Clients int    `json:"clients"` // 0: the best of any number, on either side
	// Rate is our rate over etcd's; P50 our median latency over etcd's.
	Rate Spread `json:"rate"`
	P50  Spread `json:"p50,omitzero"`
}

// borrowed has the loads that have no counterpart of their own, each with the load whose counterpart it is compared with.
var borrowed = map[string]string{nameMix: nameStreamed, nameGroups: nameStreamed, nameProven: nameRead, nameProof: nameRead, nameStated: nameRead, nameKept: nameRead}

// compare sets each load beside the load of etcd that is most like it and has as many clients: single calls beside puts,
// streams beside transactions, and reads beside gets. It also compares the best reads of any number of clients.
func compare(loads []*load) []Comparison {
	var comparisons []Comparison
	best := map[string]*load{}
	for _, l := range loads {
		for _, one := range l.pair() {
			if best[one.name] == nil || one.rate() > best[one.name].rate() {
				best[one.name] = one
			}
		}
		etcd := l.etcd
		if lender := named(loads, borrowed[l.name], l.clients); lender != nil {
			etcd = lender.etcd
		}
		if etcd != nil {
			comparisons = append(comparisons, newComparison(l, etcd, l.clients))
		}
	}
	if ours, etcd := best[nameRead], best[nameGet]; ours != nil && etcd != nil {
		comparisons = append(comparisons, newComparison(ours, etcd, 0))
	}
	return comparisons
}

// rate is the median of the rounds.
func (l *load) rate() float64 { return spreadOf(l.rounds, round.rate).Median }

func newComparison(ours, etcd *load, clients int) Comparison {
	c := Comparison{Name: ours.name, Etcd: etcd.name, Clients: clients}
	c.Rate = ratios(ours.rounds, etcd.rounds, round.rate)
	if clients != 0 {
		c.P50 = ratios(ours.rounds, etcd.rounds, round.p50Ms)
	}
	return c
}

// Final is the load of final writes over that of committed ones, round by round.
type Final struct {
	Clients int    `json:"clients"`
	Rate    Spread `json:"rate"`
	P50     Spread `json:"p50"`
}

func finals(loads []*load) (finals []Final) {
	for _, l := range loads {
		if committed := named(loads, nameUnary, l.clients); l.name == nameFinal && committed != nil {
			finals = append(finals, Final{l.clients, ratios(l.rounds, committed.rounds, round.rate), ratios(l.rounds, committed.rounds, round.p50Ms)})
		}
	}
	return finals
}

// Verdict says whether a figure reaches its bar.
type Verdict string

// The verdicts.
const (
	Holds       Verdict = "holds"
	HoldsNot    Verdict = "does not hold"
	NotMeasured Verdict = "not measured"
)

// Figure is one line of the design's numbers: what is asked for, what was measured.
type Figure struct {
	Name string `json:"name"`
	// Bar is asked for; AtMost says that less is better.
	Bar     float64 `json:"bar"`
	Further float64 `json:"further"`
	AtMost  bool    `json:"at_most"`
	Unit    string  `json:"unit"`
	// Measured is 0 where it is not.
	Measured float64 `json:"measured,omitempty"`
	Verdict  Verdict `json:"verdict"`
	// Note says why a figure is not measured, or of what it is.
	Note string `json:"note,omitempty"`
	// Headline marks the few figures that begin the manual's page.
	Headline bool `json:"headline,omitempty"`
}

func (f Figure) headline(is bool) Figure {
	f.Headline = is
	return f
}

const (
	timesEtcd  = "× etcd"
	noteGrowth = "make bench-growth"
)

// figures gives every line of the design's numbers, in its order.
func figures(r *Report) []Figure {
	list := []Figure{
		r.ratio("signed appends, streamed, the trade's mix", nameMix, bulkClients, 1, 1.5),
		r.ratio("signed appends, streamed, registrations only", nameStreamed, bulkClients, 1, 1.5).headline(true),
	}
	for _, row := range r.Rows {
		if row.Name == nameUnary {
			bar, further := unaryBars(row.Clients)
			list = append(list, r.ratio(fmt.Sprintf("signed appends, one event a call, %d clients", row.Clients), nameUnary, row.Clients, bar, further).headline(row.Clients == 1 || row.Clients == 256))
		}
	}
	list = append(list,
		r.latency(),
		r.ratio("item read, linearizable, without proof", nameRead, 0, 1, 2),
		r.ratio("item read with proof of its last event, linearizable", nameProven, r.clientsOf(nameProven), 1, 2),
		r.ratio("receipt with proof, linearizable", nameProof, r.clientsOf(nameProof), 1, 2),
		r.ratio("item read as a quorum states it, final", nameStated, r.clientsOf(nameStated), 0.8, 1.2),
		r.ratio("the same, of items that were read before", nameKept, r.clientsOf(nameKept), 0.8, 1.2),
		r.final(Figure{Name: "final over committed write, 1 client: p50", Bar: 4, Further: 2, AtMost: true}, 1, func(f Final) Spread { return f.P50 }),
		r.final(Figure{Name: "final over committed writes, 64 clients: rate", Bar: 0.5, Further: 0.8}, 64, func(f Final) Spread { return f.Rate }),
		r.over(Figure{Name: "p99 beside a client at ten times its share", Bar: 2, Further: 1.2, AtMost: true}, nameQuietWrites, nameQuiet, 1, func(r Row) float64 { return r.P99Ms }),
		r.auditRate().headline(true),
		Figure{Name: "append rate at 10 M entries over that of an empty ledger", Bar: 0.85, Further: 1, Unit: "×", Verdict: NotMeasured, Note: noteGrowth},
		Figure{Name: "restart to serving at 10 M entries", Bar: 2, Further: 1, AtMost: true, Unit: "s", Verdict: NotMeasured, Note: noteGrowth},
		Figure{Name: "resident anonymous memory at 10 M entries, a node", Bar: 640, Further: 256, AtMost: true, Unit: "MiB", Verdict: NotMeasured, Note: noteGrowth},
		Figure{Name: "disk a stored 400-byte event, a node", Bar: 1.4, Further: 1, AtMost: true, Unit: "× its bytes", Verdict: NotMeasured, Note: noteGrowth},
		r.killed(),
		r.ratio("item read, 1 client", nameRead, 1, 1.2, 2).headline(true),
		r.ratio("item read, 1000 clients", nameRead, 1000, 2.5, 3).headline(true),
		r.recallTime().headline(true),
	)
	return list
}

// unaryBars rise with the clients, whose events share signature checks and fsyncs.
func unaryBars(clients int) (bar, further float64) {
	switch {
	case clients < 64:
		return 1.1, 1.3
	case clients < 256:
		return 1.3, 2
	}
	return 2, 2.5
}

// final judges a value of final writes over that of committed ones.
func (r *Report) final(f Figure, clients int, value func(Final) Spread) Figure {
	f.Unit = "×"
	for _, final := range r.Finals {
		if final.Clients == clients {
			return f.judge(value(final).Median)
		}
	}
	return f.leftOut("its loads did not run")
}

// over judges a value of one of our loads over that of another with as many clients.
func (r *Report) over(f Figure, load, base string, clients int, value func(Row) float64) Figure {
	f.Unit = "×"
	values := map[string]float64{}
	for _, row := range r.Rows {
		if row.Clients == clients {
			values[row.Name] = value(row)
		}
	}
	if values[load] == 0 || values[base] == 0 {
		return f.leftOut("its loads did not run")
	}
	return f.judge(values[load] / values[base])
}

// judge fills in what was measured.
func (f Figure) judge(measured float64) Figure {
	f.Measured, f.Verdict = measured, HoldsNot
	if f.AtMost && measured <= f.Bar || !f.AtMost && measured >= f.Bar {
		f.Verdict = Holds
	}
	return f
}

func (f Figure) leftOut(why string) Figure {
	f.Verdict, f.Note = NotMeasured, why
	return f
}

// ratio is the rate of a load over etcd's; 0 clients asks for the best of both.
func (r *Report) ratio(name, load string, clients int, bar, further float64) Figure {
	f := Figure{Name: name, Bar: bar, Further: further, Unit: timesEtcd}
	for _, c := range r.Comparisons {
		if c.Name == load && c.Clients == clients {
			return f.judge(c.Rate.Median)
		}
	}
	return f.leftOut("etcd did not run beside it")
}

// clientsOf is the number of clients of a load that runs with one number only.
func (r *Report) clientsOf(load string) int {
	for _, row := range r.Rows {
		if row.Name == load {
			return row.Clients
		}
	}
	return 0
}

func (r *Report) latency() Figure {
	f := Figure{Name: "one client, one event: p50", Bar: 1.1, Further: 0.7, AtMost: true, Unit: timesEtcd}
	for _, c := range r.Comparisons {
		if c.Name == nameUnary && c.Clients == 1 {
			return f.judge(c.P50.Median)
		}
	}
	return f.leftOut("etcd did not run beside one client")
}

func (r *Report) auditRate() Figure {
	f := Figure{Name: "full audit (signatures, rules, chain, tree)", Bar: 60_000, Further: 100_000, Unit: "entries/s"}
	for _, row := range r.Rows {
		if row.Name == nameAudit {
			return f.judge(row.Rate)
		}
	}
	return f.leftOut("no audit ran")
}

func (r *Report) killed() Figure {
	f := Figure{Name: "leader killed → next committed write, p95", Bar: 1.5, Further: 1, AtMost: true, Unit: "s"}
	if r.Kills == nil {
		return f.leftOut("no leader was killed")
	}
	f.Note = fmt.Sprintf("%d kills", r.Kills.Count)
	return f.judge(r.Kills.P95Ms / 1000)
}

func (r *Report) recallTime() Figure {
	f := Figure{Name: "recall in a signed summary, beside 1000 writes/s: p99", Bar: 2, Further: 1, AtMost: true, Unit: "s"}
	for _, row := range r.Rows {
		if row.Name == nameRecall {
			return f.judge(row.P99Ms / 1000)
		}
	}
	return f.leftOut("nothing was recalled")
}
