package check

import (
	"archive/zip"
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

const declarationVectors = "../../../ledger/testdata/vectors/declarations/"

func declarationFile(name string) []byte { return must(os.ReadFile(declarationVectors + name)) }

func dropFiles(b *browsertest.Browser, files map[string][]byte) {
	browsertest.Eval[bool](b, `files => {
		const dataTransfer = new DataTransfer();
		for (const name in files) dataTransfer.items.add(new File([Uint8Array.from(atob(files[name]), c => c.charCodeAt(0))], name));
		return dispatchEvent(new DragEvent('drop', { dataTransfer }));
	}`, files)
}

func checkDeclarationVectors(t *testing.T, b *browsertest.Browser, id ledger.LedgerID) {
	vectors := readJSON[[]struct{ Name, Result, Fingerprint string }](declarationVectors + "vectors.json")
	var files [][]byte
	for _, v := range vectors {
		files = append(files, declarationFile(v.Name+".zip"))
	}
	// Damage to the ZIP directory is refused, or changes nothing.
	for at := len(files[0]) - 100; at < len(files[0]); at += 3 {
		files = append(files, bytes.Clone(files[0]))
		files[len(files)-1][at] ^= 1 << (at % 8)
	}
	for i, got := range each[string](b, true, `async file => {
		try {
			const { members } = await findArchive([{ name: 'proof.zip', size: 0, read: () => unbase64(file) }]);
			const d = await verifyDeclaration(await openArchive(members), { ledger: '`+id.String()+`' });
			return d.differing.length ? 'refused ' + d.differing : (d.signature ? 'signed ' : 'unsigned ') + d.manifest.fingerprint;
		} catch (error) { return error instanceof Refusal ? 'refused ' + error.message : error.stack; }
	}`, files) {
		v := vectors[0]
		if i < len(vectors) {
			v = vectors[i]
			t.Log(v.Name, got)
		} else if strings.HasPrefix(got, "refused") {
			continue
		}
		if !strings.HasPrefix(got, v.Result+" "+v.Fingerprint) {
			t.Errorf("file %d, %s: %s, want %s", i, v.Name, got, v.Result)
		}
	}
}

func testDeclarations(t *testing.T, b *browsertest.Browser) {
	id := ledger.GenesisID(declarationFile("genesis.json"))
	checkDeclarationVectors(t, b, id)
	choose := func(name string, texts ...string) {
		t.Helper()
		b.Choose("Proof file", name, declarationFile(name))
		b.Shows(texts...)
		b.Hides("damaged,", "undefined", "NaN", "[object")
	}
	choose("proof.zip", "Of another ledger", id.Fingerprint())
	b.Hides("Canada")
	b.Show(Offline(id))
	choose("declaration.html", "Not checked", "with its proof.zip")
	choose("key-of-another.zip", "Refused")
	wantTop := func(tone string, texts ...string) {
		t.Helper()
		top := browsertest.Eval[string](b, `() => { const top = document.getElementById('result').firstChild; return top.className + ': ' + top.innerText; }`)
		for _, text := range append(texts, "verdict "+tone+":") {
			if !strings.Contains(top, text) {
				t.Errorf("the top of the page lacks %q: %s", text, top)
			}
		}
	}
	choose("version-4.zip", "owned 1 item")
	wantTop("yes", "Genuine proof", "has not checked the text of any document")
	b.Inspect("check-declaration-genuine")
	choose("as-shipped.zip", "owned or held 1 item that had changed")
	wantTop("open", "goods that have changed since", "later corrections are not shown")
	b.Hides("older version")
	b.Inspect("check-declaration-as-shipped")
	choose("unsigned.zip", "Unsigned declaration", "nothing proves who declared")
	b.Hides("No theft", "signed it", "Genuine")
	wantTop("open", "Unsigned declaration")
	choose("bundles.zip", "Signed declaration", "1 item,", "Botswana")
	choose("bundles-false-origin.zip", "not confirmed", "Canada")
	choose("own-word.zip", "From an archive")
	choose("varied.zip", "Signed declaration", "possibly plating")
	choose("stolen.zip", "Stop: reported stolen", "The record names Russia", "Mined in Russia", "R-1")
	wantTop("no", "Genuine proof, with a stop")
	b.Inspect("check-declaration")
	choose("proof.zip", "owned 1 item", "INV-1", "The United States", "Example Jewelers", "Mined in Canada", "Belgium", "No theft")
	wantTop("open", "Genuine proof", "older version 1")
	testDeclarantsWarnings(t, b)
	testUnlistedFiles(t, b)
	choose("declaration.xlsx", "The declarant signed declaration.xlsx.")
	wantTop("open", "documents not checked", "has not checked the text of declaration.xlsx")
	b.Inspect("check-declaration-documents")
	dropFiles(b, map[string][]byte{"declaration.html": append(declarationFile("declaration.html"), '.')})
	b.Shows("Refused", "declaration.html")

	files := map[string][]byte{"note.txt": {1}}
	var folder bytes.Buffer
	z := zip.NewWriter(&folder)
	for _, name := range []string{"declaration.html", "declaration.json", "declaration.xlsx", "proof.zip"} {
		files[name] = declarationFile(name)
		must(must(z.Create("INV-1/" + name)).Write(files[name]))
	}
	must(0, z.Close())
	const all = "signed declaration.html, declaration.json and declaration.xlsx"
	dropFiles(b, files)
	b.Shows(all, "note.txt")
	b.Show(Linked(id, "token", nil))
	b.Shows("Not checked", "saved copy")
	dropFiles(b, map[string][]byte{"INV-1.zip": folder.Bytes()})
	b.Shows(all)

	for name, text := range map[string]string{"recalled": "Stop: recalled", "wording": "The record names Russia"} {
		dir := "../../../cmd/custody/internal/paper/declaration/testdata/c7ac53a6/" + name
		b.Show(Offline(ledger.GenesisID(must(os.ReadFile(dir + "/genesis.json")))))
		b.Choose("Proof file", "proof.zip", must(os.ReadFile(dir+"/proof.zip")))
		b.Shows("Unsigned declaration", "earlier format", text)
	}
}

// testDeclarantsWarnings gives each field of the declarant's word alone, without the sentence in the item's name.
func testDeclarantsWarnings(t *testing.T, b *browsertest.Browser) {
	fields := []string{
		`{}`, `{"corrections":[{"right":"RU"}]}`, `{"figures":[{}]}`, `{"answers":[{"said":{"countries":["RU"]}}]}`,
		`{"later_news":[{"text":"reported stolen","stop":true}]}`,
	}
	got := each[string](b, true, `async field => {
		const told = toldByDeclarant({ ownItems: new Map(), reservationsOf: () => shaped(JSON.parse(field), reservationsShape) }, '');
		return [...told.concerns.map(c => c.rank), ...told.countries].join(' ');
	}`, fields)
	if want := []string{"", "warning RU", "warning", "warning RU", "stop"}; !slices.Equal(got, want) {
		t.Errorf("the page tells %q, expected %q", got, want)
	}
}

// testUnlistedFiles looks for a file in summaries of one or two parts, at and above the number of files that they list.
func testUnlistedFiles(t *testing.T, b *browsertest.Browser) {
	type goods struct {
		Derived                   bool
		Material                  string
		Version, Parts, Documents int
		cannotTell                bool
	}
	cases := []goods{
		{Version: 3, Parts: 1, Documents: 16}, {Version: 3, Parts: 1, Documents: 17, cannotTell: true},
		{Version: 4, Parts: 2, Documents: 512}, {Version: 4, Parts: 2, Documents: 513, cannotTell: true},
		{Version: 3, Parts: 1, Material: "metal"}, {Version: 3, Parts: 1, Derived: true, Material: "diamond"},
		{Version: 4, Parts: 1, Derived: true, Material: "metal", cannotTell: true},
	}
	for i, got := range each[string](b, true, `async goods => {
		const part = { derived: goods.Derived, material: goods.Material, documents: [{ count: goods.Documents }] };
		return unlistedFileView([{ version: goods.Version, parts: Array(goods.Parts).fill(part) }], 'report.pdf')[0].textContent;
	}`, cases) {
		if strings.HasPrefix(got, "Cannot tell.") != cases[i].cannotTell {
			t.Errorf("%+v: %s", cases[i], got)
		}
	}
}
