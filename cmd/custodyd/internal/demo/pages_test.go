package demo

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// TestCheckPage drops the demo's bundles on the check page after its nodes have stopped, in a
// browser that has the page from a file.
func TestCheckPage(t *testing.T) {
	b := browsertest.New(t)
	dir, _ := played(t)
	read := func(name string) []byte {
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	// The ring has diamonds that may be from Russia.
	for name, verdict := range map[string]string{buyerDir + "/" + bundleFile: "Verified", ringBundle: "Genuine record, with a warning"} {
		for _, webCrypto := range []bool{false, true} {
			b.Show(read(checkPage))
			browsertest.Eval[bool](b, `keep => keep || delete Crypto.prototype.subtle`, webCrypto)
			b.Choose("Proof file", "piece.custody", read(name))
			b.Shows(verdict, "diamond")
			took := browsertest.Eval[float64](b, `() => performance.getEntriesByName('check')[0].duration`)
			t.Logf("%s, %d bytes, WebCrypto %t: %.0f ms", name, len(read(name)), webCrypto, took)
		}
	}
	b.Inspect("demo-check")

	accepted := browsertest.Eval[[]int](b, `async file => {
		const accepted = [], result = document.getElementById('result');
		for (let n = 0; n < 200; n++) {
			const bytes = Uint8Array.from(atob(file), c => c.charCodeAt(0)), at = Math.floor(n * (bytes.length - 1) / 199);
			bytes[at] ^= 1 << n % 8;
			const dataTransfer = new DataTransfer();
			dataTransfer.items.add(new File([bytes], 'forged.custody'));
			dispatchEvent(new DragEvent('drop', { dataTransfer }));
			while (result.ariaBusy) await new Promise(next => setTimeout(next));
			if (result.querySelector('.no h1')?.textContent !== 'Refused') accepted.push(at);
		}
		return accepted;
	}`, read(ringBundle))
	// Only a policy file that demands the witness has its key, so the page passes over the witness's line.
	witnessLine := regexp.MustCompile(`— ` + regexp.QuoteMeta(witnessName) + ` \S+\n`).FindIndex(read(ringBundle))
	accepted = slices.DeleteFunc(accepted, func(at int) bool { return witnessLine != nil && witnessLine[0] <= at && at < witnessLine[1] })
	if len(accepted) > 0 {
		t.Errorf("a flipped bit is not refused in the bytes %v", accepted)
	}

	b.Show(read(checkPage))
	b.Choose("Proof file", "ring.summary", read(customerSummary))
	b.Shows("Botswana")
	b.Show(read(customsDocument))
	b.Shows("Botswana", "Blue Door Trading")
	b.Hides(answeringSupplier)
	b.Inspect("demo-declaration")

	b.Show(read(ringCertificate))
	b.Inspect("demo-certificate")
	b.Print("demo-certificate", 1)
	b.Show(read(ringReport))
	b.Inspect("demo-report")
	b.Print("demo-report", 1)
}

// clickThrough follows the address that the demo ends with, up to the check behind a certificate.
func clickThrough(t *testing.T, dir, said string) {
	address := regexp.MustCompile(`The shop app of Corner Shop: (\S+)`).FindStringSubmatch(said)
	if address == nil {
		t.Fatal("the demo names no page")
	}
	b := browsertest.New(t)
	b.Open(address[1])
	b.Shows("Waiting for you 2 items", "On memo with North Gems")
	b.Inspect("demo-day")
	b.Click("Accept", "Sales", "Ring")
	b.Shows("Who had it", "Earlier trade is confidential")
	b.Inspect("demo-ring")
	b.Click("Certificate", "Make it", "Open", "Open the record")
	b.Shows("may be from Russia", "The record itself is genuine", "Ring, ")
	b.Inspect("demo-link")

	b.Open("file://" + filepath.Join(dir, customerCertificate))
	b.Click("Open the record")
	b.Shows("This record is genuine", "Botswana")
	b.Inspect("demo-customer")
	b.Unfold()
	b.Shows(refinerName)
	b.Hides(answeringSupplier, customerName)
}
