package format

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// statedMark ends each origin that is described without its documents.
const statedMark = " (stated)"

// AddEvidence adds what only the item's verified record shows: levels, who says so, corrections and warnings.
func (r *ItemReport) AddEvidence(item *provenance.Item) {
	names := telling.Names{InWords: true}
	r.Origin = Phrase(withLevels(string(r.Origin), item.Origin))
	for n, line := range item.Lines {
		if at := r.setParts + n; at < len(r.Parts) {
			r.Parts[at], r.partsText[at] = withLevels(r.Parts[at], line.Components), withLevels(r.partsText[at], line.Components)
		}
	}
	parts := provenance.Origins(item)
	isClaimed := func(o provenance.Origin) bool { return o.Word().Basis != provenance.BasisNone }
	if slices.ContainsFunc(parts, func(p provenance.PartOrigin) bool { return slices.ContainsFunc(p.Origins, isClaimed) }) {
		r.WhoSays = []string{telling.OriginSentence(item)}
	}
	r.WhoSays = append(r.WhoSays, telling.Gradings(item)...)
	r.Notes = append(names.Corrections(item), names.Notices(item)...)
	checked := item.UpstreamChecked()
	if r.UpstreamChecked = &checked; !checked {
		r.Notes = append(r.Notes, telling.UpstreamUnchecked)
	}
	r.Warn(names.UpheldDisputes(item)...)
	for _, w := range item.Warnings() {
		r.Warn(names.Warning(w))
	}
}

// Warn adds warnings that the report does not have yet.
func (r *ItemReport) Warn(texts ...string) {
	if TellsRecall(texts) { // with its ground
		r.Warnings = slices.DeleteFunc(r.Warnings, func(text string) bool { return text == Recall })
	}
	for _, text := range texts {
		if !slices.Contains(r.Warnings, text) {
			r.Warnings = append(r.Warnings, text)
		}
	}
}

// withLevels gives the origins in a text the levels of their components.
func withLevels(text string, components []provenance.Component) string {
	pieces := strings.SplitAfter(text, statedMark)
	if len(pieces) != len(components)+1 {
		return text
	}
	for n, c := range components {
		if c.Reported != nil || max(c.Level, c.ProducerLevel) <= custodyv1.Evidence_EVIDENCE_STATED {
			continue
		}
		// No document claims a mine, and the producer has a level of its own.
		place, mine, producer := strings.TrimSuffix(pieces[n], statedMark), "", ""
		if before, after, ok := strings.Cut(place, ", producer "+c.Producer); ok && c.Producer != "" {
			ownership := ""
			if at := strings.Index(after, ", state ownership "); at >= 0 {
				after, ownership = after[:at], after[at:]+statedMark
			}
			place, producer = before+after, ", producer "+c.Producer+" ("+telling.Level(c.ProducerLevel)+")"+ownership
		}
		if before, after, ok := strings.Cut(place, ", mine "+c.Mine); ok && c.Mine != "" {
			place, mine = before+after, ", mine "+c.Mine+statedMark
		}
		pieces[n] = place + " (" + telling.Level(max(c.Level, custodyv1.Evidence_EVIDENCE_STATED)) + ")" + mine + producer
	}
	return strings.Join(pieces, "")
}

// AddChanges adds the old and new values to the lines of corrections.
func AddChanges(lines []Line, g *provenance.Graph) {
	for n, l := range lines {
		id, _ := ledger.ParseEventID(l.Event)
		if event := g.Event(id); event != nil {
			if c, ok := event.Correction(); ok {
				if lines[n].Changes = (telling.Names{}).Changes(c); lines[n].Changes != "" {
					lines[n].Text += ": " + lines[n].Changes
				}
			}
		}
	}
}
