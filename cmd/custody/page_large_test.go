package main

import (
	"bytes"
	"fmt"
	"image"
	"image/jpeg"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/report/browsertest"
)

// TestLargeStockPage logs how long each list and search takes with 20,000 pieces that have photos,
// and demands that no page grows with them.
func TestLargeStockPage(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("imports 20,000 pieces; run 'make bench-page'")
	}
	b, n := browsertest.New(t), pageLedger(t, 1)
	d := newPageDealer(t, n, 0, "North Gems")
	list := []byte("SKU,Name,Metal,Gross Wt (g),Dia Wt,Dia Pcs,Supplier,Invoice No,Purchase Date,Price\n")
	for i := range 20_000 {
		list = fmt.Appendf(list, "NG-%d,%s,14K white gold,4.%02d,0.75,17,Example Makers %d,%d,2026-03-02,%d\n",
			i, []string{"Halo ring", "Cluster pendant", "Tennis bracelet"}[i%3], i%97, i%40, 4000+i%400, 1000+i)
	}
	sure(0, os.WriteFile(filepath.Join(d.home, "list.csv"), list, 0o600))
	d.types("import", "list.csv", "--nature", "natural", "--currency", "EUR")
	d.types("inbox")
	var last ledger.ItemID
	d.changeBook(n, func(b *book.Book) error {
		rows, photo := sure(b.Rows(book.In(book.Shelf).Brief())), madeUpPhoto()
		t.Logf("%d photos of %d bytes", len(rows), len(photo))
		return b.Update(func(tx *book.Tx) error {
			for _, row := range rows {
				tx.SetPicture(row.ID, photo)
				last = row.ID
			}
			return nil
		})
	})
	d.types("book", "sync")
	started := time.Now()
	d.open()
	t.Logf("start of custody open: %v", time.Since(started))
	b.Open(d.Address)
	b.Shows("20000")

	sold := 0
	sell := func() { sold++; d.types("sell", fmt.Sprint("NG-", sold), "--yes") }
	measure := func(path, when string, before func()) {
		var answered, loaded []float64
		for range 3 {
			before()
			b.Open(d.Address + path)
			took := browsertest.Eval[[]float64](b,
				`() => performance.getEntriesByType('navigation').flatMap(n => [n.responseEnd, n.domComplete, n.decodedBodySize, n.responseStatus])`)
			if answered, loaded = append(answered, took[0]), append(loaded, took[1]); took[2] > 200_000 || took[3] != 200 {
				t.Errorf("/%s has %.0f bytes and status %.0f", path, took[2], took[3])
			}
		}
		slices.Sort(answered)
		slices.Sort(loaded)
		t.Logf("/%s%s: answered after %.0f ms (at most %.0f), loaded after %.0f ms", path, when, answered[1], answered[2], loaded[1])
	}
	d.types("stock-take", "scan", "NG-100")
	for _, path := range []string{
		"", "stock", "stock?sort=price&down=1", "stock?sort=goods", "stock?sort=supplier&from=10000", "stock?supplier=Example+Makers+7",
		"stock?q=halo+ring", "stock?q=NG-19999", "stock?q=" + parse.TagCode(last), "stock-take", "stock-take/result",
		"shipments", "sales", "purchases", "suppliers",
	} {
		measure(path, "", func() {})
	}
	for _, path := range []string{"", "stock", "stock?q=halo+ring", "suppliers"} {
		measure(path, " after a sale", sell)
	}
}

// madeUpPhoto returns a JPEG of 400 by 400 pixels of noise.
func madeUpPhoto() []byte {
	picture, random := image.NewGray(image.Rect(0, 0, 400, 400)), rand.New(rand.NewPCG(1, 2))
	for i := range picture.Pix {
		picture.Pix[i] = uint8(120 + random.IntN(20))
	}
	var file bytes.Buffer
	sure(0, jpeg.Encode(&file, picture, &jpeg.Options{Quality: 60}))
	return file.Bytes()
}
