package ledgertest

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Force appends an entry without asking the rules, as lying nodes would. It fills in place,
// time and links, and leaves the state as it is.
func (l *Ledger) Force(e ledger.Entry) {
	e.Index, e.RecordedAt, e.Prev = l.Head.Size, l.Now, l.Head.LastLeaf
	if event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, e.Signed); rejection == nil {
		e.Kind = event.Kind()
		for _, id := range event.Parties() {
			e.Links = append(e.Links, l.Parties[id].LastIndex)
		}
		for _, id := range event.Names() {
			e.Links = append(e.Links, l.Items[id].LastIndex)
		}
	}
	if e.Resolution != nil || e.Kind == ledger.KindGovernance && l.Policy().Council != nil {
		e.Links = append(e.Links, l.Policy().Links()...)
	}
	l.AddEntry(must(e.Encode()), l.Now)
}

// Outgrow has the founders bring rules into force that no program knows, and
// appends an event that this one cannot read.
func (l *Ledger) Outgrow() {
	l.t.Helper()
	l.ActivateVersion5()
	l.Force(ledger.Entry{Kind: ledger.KindActivation, Resolution: l.AdoptRules(ledger.RulesVersionNewest + 1).Encode()})
	l.Force(ledger.Entry{Kind: ledger.KindGovernance, Signed: ledger.SignedEvent{Event: l.Unique(32), Signatures: [][]byte{make([]byte, sign.SignatureSize)}}})
}

// RecoverWithout has the first two founders continue this ledger on their nodes, without
// what a fork of it has made final.
func (l *Ledger) RecoverWithout(lost *Ledger) {
	l.t.Helper()
	motion := l.Recovery(l.Note(), l.Policy().InForce.Nodes[:2]...)
	motion.GetRecover().LostNote = lost.Note().Encode()
	l.Want("", l.Resolve(l.Vote(motion, l.Founders[:2]...)))
}

// NewWitness gives the key of an outside witness, and a function that adds its line to a note.
func (l *Ledger) NewWitness() (checkpoint.Key, func(*checkpoint.Note) *checkpoint.Note) {
	private := l.NewKey()
	key := must(checkpoint.NewKey("witness.example.org", checkpoint.CosignerKey, private.Public()))
	return key, func(note *checkpoint.Note) *checkpoint.Note {
		note.Add(key.Sign(private, note.Checkpoint, l.Now/1000))
		return note
	}
}
