package book

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestStandingIsTheRowWithoutItsDescription(t *testing.T) {
	b := open(t, Owner{})
	goods := &custodyv1.ItemRegister{Count: 2}
	view := &custodyv1.ItemView{
		LastIndex: 7, Registration: goods, RegisteredBy: []byte{8}, Matter: &custodyv1.MatterView{Count: 2},
		Within: []byte{9}, Confidential: true,
	}
	wanted, other, unknown := ledger.ItemID{1}, ledger.ItemID{2}, ledger.ItemID{3}
	must(t, b.UpdateCopy(func(tx *Tx) error {
		tx.SetCopy(Copy{ID: wanted, Place: Shelf, View: view, Goods: goods}, 8)
		tx.SetCopy(Copy{ID: other, Place: Gone, View: view, Goods: goods}, 8)
		return nil
	}))
	rows, err := b.Rows(WithID(wanted))
	must(t, err)
	want := rows[0].View
	want.Registration, want.Matter = nil, nil

	got, err := b.Standings([]ledger.ItemID{wanted, unknown})
	must(t, err)
	if len(got) != 1 || got[wanted].Place != Shelf || !proto.Equal(got[wanted].View, want) {
		t.Errorf("got %v, want only %v", got, want)
	}
}
