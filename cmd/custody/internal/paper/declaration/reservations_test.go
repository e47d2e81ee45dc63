package declaration

import (
	"bytes"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestWriterAndReaderAgreeOnPlainNames(t *testing.T) {
	correction := func(code summary.Code, field summary.Field, was, now string) summary.Concern {
		return summary.Concern{Code: code, Changes: summary.Changes{{Of: "gold", Field: field, Was: was, Now: now}}}
	}
	karat := correction(summary.CorrectedInBook, summary.FieldFineness, "7500", "5850")
	country := correction(summary.CorrectedInBook, summary.FieldCountries, "CA", "PE")
	misread := correction(summary.OriginMisread, summary.FieldCountries, "IN", "")
	answer := summary.Concern{
		Code: summary.AnswerUnrecorded, Ground: summary.OtherOrigin,
		Found: summary.Finding{Countries: []string{"RU"}, Producer: answerPhrase + " Ltd"},
	}
	cases := map[string]struct {
		corrections, answers summary.Concerns
		kept                 summary.Concerns // whose sentences stay in the plain name
	}{
		"none":    {},
		"karat":   {corrections: summary.Concerns{karat}},
		"country": {corrections: summary.Concerns{country}, kept: summary.Concerns{country}},
		"answer":  {answers: summary.Concerns{answer}},
		"all":     {summary.Concerns{misread, country, karat}, summary.Concerns{answer}, summary.Concerns{misread}},
	}
	w := pt.NewVersion3(t)
	ring, _ := w.MixedRing()
	for title, c := range cases {
		for _, name := range []string{"", "Ring, 18 in.", "Ring. " + correctionPhrase + ". " + answerPhrase + " it"} {
			own := Declarant{Items: map[string]OwnItem{ring.String(): {Name: name}}}
			own.Reservations.Corrections = map[ledger.ItemID]summary.Concerns{ring: c.corrections}
			own.Reservations.Answers = map[ledger.ItemID]summary.Concerns{ring: c.answers}
			written := declare(w, own, ring)
			read := must(verifyWith(w.GenesisFile, fileOf(written, ArchiveFile)))

			want := name
			for _, concern := range c.kept {
				want = withSentences(want, CorrectionText("declarant", nil, concern))
			}
			if got, again := written.Items[0].PlainName(), read.Items[0].PlainName(); got != want || again != want {
				t.Errorf("%s: the writer has %q and the reader %q, want %q", title, got, again, want)
			}
			if !bytes.Equal(fileOf(written, DocumentFile), fileOf(read, DocumentFile)) {
				t.Errorf("%s, %q: the reader renders another document", title, name)
			}
			archived := read.manifest.Declarant.Items[ring.String()].Name
			if hasReservations := len(c.corrections)+len(c.answers) > 0; hasReservations == (archived == name) {
				t.Errorf("%s: older verifiers see %q", title, archived)
			}
			if got := own.Items[ring.String()].Name; got != name {
				t.Errorf("%s: New changed its caller's name to %q", title, got)
			}
		}
	}
}
