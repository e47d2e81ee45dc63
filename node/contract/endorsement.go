package contract

import (
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrKeyNotLive is the refusal to endorse a declaration for its key.
var ErrKeyNotLive = errors.New("the key is not a live signing key of the party; sign the declaration with one that is")

// DeclarationOf returns the message for a run.
func DeclarationOf(run signed.Run) *custodyv1.Declaration {
	d := &custodyv1.Declaration{Party: run.Party[:], KeyId: run.Key[:], ManifestSha256: run.Manifest[:], Total: run.Total, First: run.First}
	for _, s := range run.Goods {
		d.Goods = append(d.Goods, &custodyv1.SummarySubject{Item: s.Item[:], CutOff: s.CutOff, Portion: s.Portion})
	}
	return d
}

// RunOf validates a message and returns its run.
func RunOf(d *custodyv1.Declaration) (run signed.Run, err error) {
	if len(d.GetParty()) != len(run.Party) || len(d.KeyId) != len(run.Key) || len(d.ManifestSha256) != len(run.Manifest) {
		return run, errors.New("expected a party id, a key id and a SHA-256 hash")
	}
	if d.Total > signed.GoodsMax || d.First >= d.Total || d.First%signed.RunGoods != 0 || len(d.Goods) != int(min(d.Total-d.First, signed.RunGoods)) {
		return run, fmt.Errorf("expected 1 to %d goods, in runs of %d", signed.GoodsMax, signed.RunGoods)
	}
	run = signed.Run{Total: d.Total, First: d.First}
	copy(run.Party[:], d.Party)
	copy(run.Key[:], d.KeyId)
	copy(run.Manifest[:], d.ManifestSha256)
	for i, s := range d.Goods {
		if len(s.Item) != len(ledger.ItemID{}) {
			return run, fmt.Errorf("goods %d: expected an item id", i+1)
		}
		run.Goods = append(run.Goods, signed.Subject{Item: ledger.ItemID(s.Item), CutOff: s.CutOff, Portion: s.Portion})
	}
	return run, nil
}
