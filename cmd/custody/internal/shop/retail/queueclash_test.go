package retail

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
)

// A sale that a lost sale blocks must not be promised to be signed when the ledger is back.
func TestQueuedSaleClashesWhileAnEarlierSaleIsLost(t *testing.T) {
	sale := WaitingSale{Queue: &Queued{local: queuedHere}}
	goods := &stock.Item{LostSale: &stock.LostSale{}}
	goods.State = stock.InStock
	if clash := sale.queueClash(goods, WaitingSales{sale}); clash != EarlierSaleLost || clash.MayRecord() {
		t.Errorf("with a lost sale, the clash is %q", clash)
	}
	goods.LostSale = nil
	if clash := sale.queueClash(goods, WaitingSales{sale}); clash != "" {
		t.Errorf("once the loss is settled, the clash is %q", clash)
	}
}
