package shoplives

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/datadir"
)

var mishaps = []action{
	{"kill during a request", 3, (*computer).killRequest},
	{"kill during a sync", 1, (*computer).killSync},
	{"outage", 1, (*computer).outage},
	{"restore with a record", 1, func(c *computer) { c.restoreNode(true) }},
	{"restore without a record", 1, func(c *computer) { c.restoreNode(false) }},
	{"lost mailbox", 1, func(c *computer) { c.harmMail(os.Remove) }},
	{"damaged mailbox", 1, func(c *computer) { c.harmMail(c.damage) }},
	{"replace a computer", 2, (*computer).replaceSibling},
	{"recover by sheet", 1, (*computer).loseComputers},
}

func (c *computer) killRequest() {
	c.kill(16, pick(c.world, []func(){c.sell, c.sell, c.pay, c.accept, c.fileDocument, c.importList, c.settleMemo}))
}

func (c *computer) killSync() {
	c.sibling().sell()
	c.kill(60, func() { c.open().request(c.syncBook) })
}

// kill repeats work, with ever shorter fuses, until the program dies in it.
func (c *computer) kill(packetsMax int, work func()) {
	defer func() {
		if failure := recover(); failure != errKilled {
			panic(failure)
		}
		c.log("killed at packet %d", c.fuse)
		c.fuse = 0
		c.quit()
		c.partner().register(1) // it queues behind a write that was under way
	}()
	for c.fuse = 1 + c.random.IntN(packetsMax); ; c.fuse = (c.fuse + 1) / 2 {
		work()
	}
}

// outage has both computers sell one piece from a memo, and work on without each other's changes.
func (c *computer) outage() {
	c.converge()
	c.sellFromMemo(c.memoGoods())
	own := c.goods()
	item := c.memoGoods()
	c.converge()
	c.quitAll()
	c.host.stop()
	for _, each := range c.computers {
		each.sellFromMemo(item)
		pick(c.world, []func(){each.pay, each.pay, each.cancelSale})()
	}
	_, err := c.Retail.PlanSale(c.ctx, stock.Target{Item: own}, retail.Sale{})
	require(errors.Is(err, client.ErrUnreachable), "a sale without a node gives %v", err)
	c.quitAll()
	c.host.start()
}

// restoreNode loses at least one sale. Keys are put right at once, and goods only at times.
func (c *computer) restoreNode(withRecord bool) {
	c.sell()
	c.restoreHost(withRecord)
	rekeyed := filter(c.shops, func(s *firm) bool { return s.rekeyed })
	if withRecord { // earlier backups are of no use after it
		c.host.backUp()
	}
	for _, s := range rekeyed {
		s.intrude()
		s.mendKeys()
	}
	if c.coin() {
		c.sibling().register(1) // before it knows of the loss
	}
	c.checkBooks()
	for _, s := range c.shops {
		if c.coin() {
			first := pick(c.world, s.computers)
			first.recordAgain()
			first.sibling().pay() // before it knows of the new entries
		}
	}
}

func (c *computer) harmMail(harm func(path string) error) {
	c.ship(shipping.SaleShipment, c.partner(), c.goods())
	c.syncBook()
	c.host.stop()
	paths := must(filepath.Glob(filepath.Join(c.host.config.DataDir, datadir.MailFolder, "*.?-*")))
	require(len(paths) > 0, "the node has no mail")
	for _, path := range paths {
		noError(harm(path))
	}
	c.host.start()
	c.host.scrub()
}

// damage flips a bit in every other file.
func (w *world) damage(path string) error {
	content := must(os.ReadFile(path))
	if w.coin() || len(content) == 0 {
		return nil
	}
	content[w.random.IntN(len(content))] ^= 1
	return os.WriteFile(path, content, 0o600)
}
