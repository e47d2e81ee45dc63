package format

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// later words the events that rules versions 3 and 4 added.
func (word wording) later(body any) string {
	switch b := body.(type) {
	case *custodyv1.Amend:
		return amended(b)
	case *custodyv1.Specify:
		return "filled in " + Specified(b)
	case *custodyv1.Downgrade:
		return "corrected " + cmp.Or(subject(b.Part.GetItem(), b.BillLine), "it") + " to " + Downgraded(b)
	case *custodyv1.Repair:
		if b.HandBack {
			return "handed it back to its owner after a repair"
		}
		return "took it in for repair; it stays the customer's"
	case *custodyv1.AttestReview:
		return fmt.Sprintf("%s the document filed as %x", word.choice(b.Outcome), b.Attestation)
	case *custodyv1.Accredit:
		var kinds []string
		for _, k := range b.Kinds {
			kinds = append(kinds, word.choice(k.Kind))
		}
		return fmt.Sprintf("accredited %s under the public name %q for: %s", word.party(b.Party), b.Name, strings.Join(kinds, ", "))
	case *custodyv1.AccreditRevoke:
		if b.ForCause {
			return "revoked the accreditation of " + word.party(b.Party) + " for cause"
		}
		return "ended the accreditation of " + word.party(b.Party)
	case *custodyv1.Recall:
		return "recalled " + Recalled(b) + " (" + word.choice(b.Ground) + ")"
	case *custodyv1.Dismiss:
		return fmt.Sprintf("lifted the recall or warning of event %x", b.Event)
	}
	return word.members(body)
}

func amended(b *custodyv1.Amend) string {
	what := "it"
	if len(b.Revision.GetPieces()) > 0 { // the history of a piece has the event too
		what = subject(b.Item.GetItem(), 0)
	}
	if b.Goods == nil {
		return "undid the last amendment of " + what
	}
	origin := origins(b.Goods.GetMaterial(), b.Goods.GetOrigin()).exact
	return "amended " + what + " to " + Goods(b.Goods) + words.After("; origin ", origin)
}

func removal(b *custodyv1.Transform) string {
	text := "removed " + telling.Removed(b.LineRemoval)
	for _, o := range b.Outputs {
		text += "; kept as " + Goods(o)
	}
	return text
}

// pastText words a past outside the ledger, which may be nil.
func pastText(past *custodyv1.Past) string {
	var owners, concerns []string
	for _, o := range past.GetOwners() {
		role := cmp.Or(words.Of(o.Role), "owner")
		if o.Consumer {
			role = summary.Consumer
		}
		owners = append(owners, vocabulary.WithArticle(role)+words.After(" in ", o.Country))
	}
	for _, c := range past.GetConcerns() {
		concerns = append(concerns, telling.Label(summary.Concern{Code: summary.Code(c.Code)}))
	}
	route := summary.Route{
		ProcessedIn: past.GetProcessedIn(), CustomsOrigin: past.GetCustomsOrigin(),
		ExportedFrom: past.GetExportedFrom(), ImportedTo: past.GetImportedTo(),
	}
	stated := slices.Concat(past.GetStatedCountries(), past.GetStatedProducers(), past.GetStatedRefiners())
	return words.Join("; ", telling.List(concerns, "and"), words.After("owned by ", telling.List(owners, "and")),
		telling.Route(route), words.After("once stated: ", telling.List(stated, "and")))
}

// Specified lists the values that an event fills in.
func Specified(b *custodyv1.Specify) string {
	var said []string
	if b.Mass != nil {
		said = append(said, "gross weight "+typedMass(b.Mass))
	}
	for _, d := range b.Lines {
		values := applying(
			clause{d.Mass != nil, typedMass(d.Mass)},
			clause{d.Count != 0, telling.Count(int(d.Count), "piece")},
			clause{d.FinenessPermyriad != 0, strings.TrimSuffix(fmt.Sprintf("fineness %d.%d", d.FinenessPermyriad/10, d.FinenessPermyriad%10), ".0")},
			clause{d.Nature != 0, words.InFull(d.Nature)})
		said = append(said, fmt.Sprintf("line %d: %s", d.Line, strings.Join(values, ", ")))
	}
	for _, line := range b.Added {
		said = append(said, "a further part: "+Goods(line))
	}
	if b.BillComplete {
		said = append(said, "all parts are listed")
	}
	return strings.Join(said, "; ")
}

// typedMass writes a mass in the unit that it was declared in, or else in grams.
func typedMass(m *custodyv1.Mass) string {
	return vocabulary.Format(m.GetMicrograms(), cmp.Or(m.GetUnit(), custodyv1.Unit_UNIT_GRAM))
}

// Downgraded says what goods really are: laboratory-grown, heated.
func Downgraded(b *custodyv1.Downgrade) string {
	return words.Join(", ", words.InFull(b.Nature), telling.TreatmentWords(b.Treatments.GetCodes()))
}

// Recalled names what a recall is about.
func Recalled(b *custodyv1.Recall) string {
	switch {
	case len(b.Item) > 0:
		return "item " + idText("item", b.Item)
	case b.Producer != "":
		return fmt.Sprintf("the goods of the producer %q", b.Producer)
	}
	return fmt.Sprintf("the document with SHA-256 %x", b.DocumentSha256)
}

// subject names the part or line of a piece that an event is about, or returns "" for the whole.
func subject(part []byte, line uint32) string {
	return strings.Join(applying(
		clause{line != 0, fmt.Sprint("line ", line)},
		clause{len(part) > 0, "its part " + idText("item", part)}), " of ")
}
