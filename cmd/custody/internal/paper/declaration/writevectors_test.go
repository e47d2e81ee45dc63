package declaration

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// issuer has the keys of a shop and of the nodes, and signs whatever it is given.
type issuer struct {
	*pt.World
	shop     *pt.Party
	relation signed.Relation
	edition  provenance.Edition // of the summaries
	goods    []signed.Subject   // of the latest proof
}

func newIssuer(w *pt.World) *issuer {
	return &issuer{World: w, shop: w.Admit(custodyv1.Role_ROLE_RETAILER, "BE"), relation: signed.Owner, edition: provenance.Newest}
}

func (w *issuer) ring(country string) ledger.ItemID {
	return w.Make(w.shop, pt.Piece(pt.GoldLine(4*pt.Gram), pt.MinedLine(pt.Carat, country)))[0]
}

func (w *issuer) summaries(ids ...ledger.ItemID) ([]byte, *signed.Report) {
	return w.editedSummaries(func(*signed.Summary) {}, ids...)
}

func (w *issuer) editedSummaries(edit func(*signed.Summary), ids ...ledger.ItemID) ([]byte, *signed.Report) {
	members, report := w.Bundle()
	graph := w.GraphOf(w.edition)
	var list []*signed.Summary
	for _, id := range ids {
		body := summary.Disclose(graph.Item(id))
		body.Concerns = body.Concerns.Filter(func(c summary.Concern) bool { return c.Code != summary.NotChecked })
		head := signed.Head{Version: signed.VersionOf(body), Ledger: w.ID, Size: report.Checkpoint.Size, Root: report.Checkpoint.Root, At: w.Now}
		head.Subject = signed.Subject{Item: id, CutOff: head.Size - 1}
		s := &signed.Summary{Head: head, Body: body}
		edit(s)
		payload := must(signed.Encode(s.Head, s.Body))
		list = append(list, &signed.Summary{Head: head, Payload: payload, Signatures: w.SignedByNodes(signed.PayloadType, payload)})
	}
	file := must(signed.EncodeFile(members, list))
	return file, must(signed.Verify(file, must(bundle.TrustGenesis(w.GenesisFile))))
}

func (w *issuer) draft(ids ...ledger.ItemID) *Proof {
	own := Declarant{Items: map[string]OwnItem{ids[0].String(): {Stock: "R-1"}}, Heading: Heading{
		Party: w.shop.ID.String(), Name: "Example Jewelers", Day: dayOf(w.Now), For: US,
		Shipment: Shipment{Invoice: "INV-1", Buyer: Trader{Name: "Example Imports", Country: "US"}},
	}}
	return must(New(own, []*Batch{must(ExtractSummaries(w.summaries(ids...)))}))
}

func (w *issuer) bundled(ids ...ledger.ItemID) *Proof {
	file, proved := w.Bundle(ids...)
	summaries, report := w.summaries(ids...)
	b := must(Source{File: file, Proved: proved, Summaries: report.Summaries, SummaryFile: summaries}.Extract(ids))
	return must(New(Declarant{Heading: Heading{Party: w.shop.ID.String()}}, []*Batch{b}))
}

func (w *issuer) advised(id ledger.ItemID) *Proof {
	file, proved := w.Bundle(id)
	_, lists := w.Advise(proved, id)
	summaries, report := w.summaries(id)
	source := Source{File: file, Proved: proved, Lists: lists, Summaries: report.Summaries, SummaryFile: summaries}
	own := Declarant{
		Heading:   Heading{Party: w.shop.ID.String(), WholeStock: true, LeftOut: 1},
		Purchases: map[string]Purchase{id.String(): {Supplier: "Supplier 1"}},
		Names:     map[string]string{w.shop.ID.String(): "Example Jewelers"},
	}
	return must(New(own, []*Batch{must(source.Extract([]ledger.ItemID{id}))}))
}

// withEveryField declares goods on offer, with the fields that no other vector has.
func (w *issuer) withEveryField() *Proof {
	ring := w.ring("CA")
	id, day := ring.String(), dayOf(w.Now)
	own := Declarant{
		Heading: Heading{
			Party: w.shop.ID.String(), Name: "Example Jewelers", Address: "1 Example Street", Day: day, For: EU,
			Omitted: []string{"R-3"}, Moved: true, CheckPage: "https://a.example.org/check",
			Shipment: Shipment{
				Invoice: "M-1", Day: day, Memo: true, ExportedFrom: "US", Entry: "E-1", ImporterID: "BE1", Kimberley: []string{"CA1"},
				Seller: Trader{Name: "Example Gems", Address: "2 Example Street"}, Buyer: Trader{Declarant: true},
			},
		},
		Items:    map[string]OwnItem{id: {Stock: "R-2", Name: "Ring", Line: 1, HSCode: "711319", MadeIn: "IT"}},
		Bought:   map[string]map[int][]Purchase{id: {0: {{Supplier: "Supplier 1", Invoice: "INV-2", Day: day, Member: true, SaidUnknown: true}}}},
		NotOwned: map[string]bool{id: true},
	}
	return must(New(own, []*Batch{must(ExtractSummaries(w.editedSummaries(func(s *signed.Summary) {
		s.Portion = true
		s.Body.Matter.Count = 2
		s.Body.Concerns = summary.List(summary.Concern{Code: summary.Recalled, Scope: summary.Related})
		gold := &s.Body.Parts[0].Origins[0]
		gold.Refiner = "Example Refinery"
		gold.RefinerID = "CID000001"
		stone := &s.Body.Parts[1]
		stone.Origins[0].Mine = "mine.example.org"
		stone.FoundTreatments = []string{"F"}
		stone.Route = summary.Route{
			ProcessedIn: []string{"IN"}, CustomsOrigin: []string{"TH"}, ExportedFrom: []string{"AE"},
			ImportedTo: []string{"US"}, Replaced: []string{"HK"},
		}
	}, ring)))}))
}

// withReports declares a stone whose summary has a report with every field.
func (w *issuer) withReports() *Proof {
	stone := w.Make(w.shop, pt.Gem("sapphire", "oval", pt.Mined(pt.Carat, "LK", "MG")))[0]
	own := Declarant{Heading: Heading{Party: w.shop.ID.String()}}
	return must(New(own, []*Batch{must(ExtractSummaries(w.editedSummaries(func(s *signed.Summary) {
		s.Body.Parts[0].ReportsOmitted = 1
		document := summary.Document{
			Kind: custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT, Basis: provenance.BasisIssuer, Issuer: "Lab One", Count: 1,
		}
		own := summary.Report{Document: document, Own: true, Number: "1001", Countries: []string{"MG"}, Hash: summary.FileHash(stone, nil)}
		document.Issuer, document.ConfirmedByOther = "Lab Two", true
		s.Body.Parts[0].Reports = []summary.Report{own, {Document: document, Treatments: []string{"N"}, Hash: own.Hash}}
	}, stone)))}))
}

// shipped declares an item as it was shipped. The declarant does not say that it still has the changed goods.
func (w *issuer) shipped(id ledger.ItemID) *Proof {
	own := Declarant{Heading: Heading{Party: w.shop.ID.String(), AsShipped: true}}
	return must(New(own, []*Batch{must(ExtractSummaries(w.summaries(id)))}))
}

// bought declares a ring with the declarant's word on the purchase of its gold.
func (w *issuer) bought(ring ledger.ItemID, gold Purchase) *Proof {
	gold.Supplier = "Supplier 1"
	own := Declarant{
		Heading: Heading{Party: w.shop.ID.String()},
		Bought:  map[string]map[int][]Purchase{ring.String(): {0: {gold}}},
	}
	return must(New(own, []*Batch{must(ExtractSummaries(w.summaries(ring)))}))
}

// endorsedAs returns the signed archive of a proof with a relation that Proof.Sign may refuse.
func (w *issuer) endorsedAs(relation signed.Relation, p *Proof) []byte {
	m := unpack(fileOf(w.signed(p), ArchiveFile))
	defer func(usual signed.Relation) { w.relation = usual }(w.relation)
	w.relation = relation
	w.reseal(m, w.shop)
	return m.deflate("")
}

func (w *issuer) endorse(d signed.Declarant, goods []signed.Subject) ([]byte, *signed.Endorsement, error) {
	w.goods = goods
	members, report := w.Bundle()
	at := signed.Moment{Ledger: w.ID, Size: report.Checkpoint.Size, Root: report.Checkpoint.Root, At: w.Now}
	relations := slices.Repeat([]signed.Relation{w.relation}, len(goods))
	payload := d.Runs(goods)[0].Payload(at, relations)
	run := bundle.Statement{Payload: payload, Signatures: w.SignedByNodes(signed.EndorsementType, payload)}
	file, err := signed.EncodeEndorsement(members, []bundle.Statement{run})
	return file, &signed.Endorsement{Moment: at, Members: report, Relations: relations}, err
}

func (w *issuer) signed(p *Proof) *Proof { return must(p.Sign(w.shop.Key, w.endorse)) }

// reseal makes fingerprint, hash, signature and endorsement fit edited members.
func (w *issuer) reseal(m members, by *pt.Party) {
	var said facts
	var listed manifest
	must(0, json.Unmarshal(m[manifestFile], &listed))
	_ = json.Unmarshal(m[JSONFile], &said) // another field may be malformed
	m.replace(JSONFile, said.Fingerprint, hashOf(inputsOf(m[manifestFile])))
	m.replace(manifestFile, listed.Files[JSONFile], must(digestOf(JSONFile, m[JSONFile], 0)).hash)
	m[signatureFile] = by.Key.Sign(sign.PAE(manifestType, m[manifestFile]))
	file, _, err := w.endorse(signed.Declarant{Party: by.ID, Key: by.Key.Public().ID(), Manifest: sha256.Sum256(m[manifestFile])}, w.goods)
	m[endorsementFile] = must(file, err)
}

func (m members) deflate(prefix string, more ...string) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range append(slices.Sorted(maps.Keys(m)), more...) {
		must(must(z.Create(prefix + name)).Write(m[name]))
	}
	must(0, z.Close())
	return b.Bytes()
}

// writeVectors writes the files that are missing, and appends them to vectors.json.
func writeVectors(t *testing.T) {
	h := pt.NewHistoryVersion4(t, 1)
	w := newIssuer(h.World)
	write := func(name string, content []byte) {
		path := filepath.Join(vectorFolder, name)
		if _, err := os.Stat(path); err != nil || name == "vectors.json" {
			must(0, os.WriteFile(path, content, 0o644))
		}
	}
	vectors := readVectors()
	// want is the result, or else a part of the error, so that no vector is refused for another reason.
	add := func(name, want string, file []byte) {
		if slices.ContainsFunc(vectors, func(v vector) bool { return v.Name == name }) {
			return
		}
		v := vector{Name: name, Result: "refused"}
		p, err := verifyWith(w.GenesisFile, file)
		if err == nil {
			v = vector{name, want, p.Fingerprint}
		} else if !strings.Contains(err.Error(), want) || strings.HasSuffix(want, "signed") {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
		vectors = append(vectors, v)
		write(name+".zip", file)
	}
	var base members
	edited := func(change func(members)) []byte {
		m := maps.Clone(base)
		change(m)
		return m.deflate("")
	}
	resealed := func(file, old, with string) []byte {
		return edited(func(m members) {
			m[file] = bytes.ReplaceAll(m[file], []byte(old), []byte(with))
			w.reseal(m, w.shop)
		})
	}

	other := w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	ring, stolen := w.ring("CA"), w.ring("RU")
	w.Do(w.shop, &custodyv1.Incident{Item: w.Ref(stolen), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
	p := w.signed(w.draft(ring))
	write("genesis.json", w.GenesisFile)
	for _, file := range documents {
		write(file, fileOf(p, file))
	}
	base = unpack(fileOf(p, ArchiveFile))
	add("proof", "signed", fileOf(p, ArchiveFile))
	add("unsigned", "unsigned", fileOf(w.draft(ring), ArchiveFile))
	add("repacked", "signed", base.deflate("proof/", ".DS_Store", "summaries/"))
	add("other-wording", "signed", resealed(JSONFile, `"text": "`, `"later": [], "text": "In other words: `))
	add("other-spelling", "signed", resealed(manifestFile, `"own_word":{`, `"later": "\u0041", "own_word": { `))
	add("cut-short", "not a whole ZIP", base.deflate("")[:500])
	add("member-twice", "twice", base.deflate("", JSONFile))
	add("member-added", "does not belong", base.deflate("", "note.txt"))
	add("member-too-large", "are allowed", edited(func(m members) { m[manifestFile] = make([]byte, manifestBytesMax+1) }))
	understated := base.deflate("")
	copy(understated[bytes.Index(understated, []byte("PK\x01\x02"))+24:], "\x00\x08\x00\x00")
	add("size-understated", "not a valid zip", understated)
	add("signature-stripped", "differs", edited(func(m members) {
		delete(m, signatureFile)
		delete(m, endorsementFile)
		m.edit(func(d *manifest) { d.Key = sign.PublicKey{} })
	}))
	add("signature-of-another", signatureFile, edited(func(m members) { w.reseal(m, other) }))
	add("key-of-another", endorsementFile, edited(func(m members) {
		m.edit(func(d *manifest) { d.Key = other.Key.Public() })
		w.reseal(m, other)
	}))
	add("json-not-listed", "manifest records", edited(func(m members) {
		m.replace(JSONFile, `"CA"`, `"AU"`)
		w.reseal(m, w.shop)
		m[JSONFile] = base[JSONFile]
	}))
	add("item-twice", "twice", edited(func(m members) {
		m[summariesName(1)] = m[summariesName(0)]
		m.edit(func(d *manifest) { d.Summaries = slices.Repeat(d.Summaries, 2) })
		w.reseal(m, w.shop)
	}))
	add("summary-forged", summariesName(0), edited(func(m members) {
		m.replace(summariesName(0), "\x02CA", "\x02AU")
		m.edit(func(d *manifest) { d.Summaries[0].SHA256 = hashOf(m[summariesName(0)]) })
		w.reseal(m, w.shop)
	}))
	add("packed-folder", "packed folder", base.deflate("", ArchiveFile))
	add("no-goods", "lists 0", edited(func(m members) { m.edit(func(d *manifest) { d.Summaries = nil }) }))
	add("line-added", "summaries for", edited(func(m members) {
		m.edit(func(d *manifest) { d.Summaries[0].Lines = slices.Repeat(d.Summaries[0].Lines, 2) })
		w.reseal(m, w.shop)
	}))
	for _, w.relation = range []signed.Relation{signed.Unrelated, signed.Outdated, signed.Holder} {
		add("relation-"+w.relation.String(), ring.String(), resealed(JSONFile, "", ""))
	}
	w.relation = signed.Owner
	for _, c := range [][5]string{
		{"format-unknown", "this release reads", manifestFile, "proof/v2", "proof/v3"},
		{"destination-unknown", "was edited", manifestFile, `"US"`, `"CH"`},
		{"destination-differs", "was edited", manifestFile, `"destination":"US"`, `"destination":"EU"`},
		{"manifest-end", "was edited", manifestFile, `"files":`, `"later":1,"files":`},
		{"manifest-name-twice", "repeated", manifestFile, `"invoice":`, `"invoice":"INV-2","invoice":`},
		{"not-utf8", "UTF-8", manifestFile, "INV-1", "INV\xff"},
		{"quantity", "quantity", manifestFile, `"micrograms":`, `"micrograms":1`},
		{"name-twice", "repeated", JSONFile, `"totals":`, `"totals": [], "totals":`},
		{"name-in-capitals", "not allowed", JSONFile, `"totals":`, `"totals": [], "Totals":`},
		{"name-escaped", "not allowed", JSONFile, `"totals":`, `"tot\u0061ls":`},
		{"exponent", "exponent", JSONFile, `: 200000,`, `: 2e5,`},
		{"wrong-type", "cannot be read", JSONFile, `: 200000,`, `: "200000",`},
		{"nested", "deeply", JSONFile, `"totals":`, `"later":` + strings.Repeat("[", 32) + strings.Repeat("]", 32) + `,"totals":`},
	} {
		add(c[0], c[1], resealed(c[2], c[3], c[4]))
	}
	changeEach := func(names ...string) {
		for _, name := range names {
			add("without-"+filepath.Base(name), name, edited(func(m members) { delete(m, name) }))
			add("changed-"+filepath.Base(name), "", edited(func(m members) {
				m[name] = slices.Clone(m[name])
				m[name][len(m[name])-10] ^= 1
			}))
		}
	}
	changeEach(slices.Sorted(maps.Keys(base))...)

	lies := map[string]func(*Proof){
		"total":    func(p *Proof) { p.Totals[0].Mass.Micrograms++ },
		"count":    func(p *Proof) { p.Counts.Unknown = 0 },
		"origin":   func(p *Proof) { p.Items[0].Materials[0].Countries = []string{"CA"} },
		"producer": func(p *Proof) { p.Items[0].Materials[0].Producer = "Example Mining" },
		"refiner":  func(p *Proof) { p.Refiners[0].Name = "Example Refinery" },
		"route":    func(p *Proof) { p.Items[0].Route.Businesses = nil },
		"concerns": func(p *Proof) { p.Concerns = nil },
		"rank":     func(p *Proof) { p.Items[0].Concerns[0].Rank = summary.Note },
		"day":      func(p *Proof) { p.ProofDay = "2040-01-01" },
	}
	for _, name := range slices.Sorted(maps.Keys(lies)) {
		p := w.draft(stolen)
		lies[name](p)
		add("false-"+name, "a fact", fileOf(w.signed(p), ArchiveFile))
	}
	add("stolen", "signed", fileOf(w.signed(w.draft(stolen, ring)), ArchiveFile))

	stone := w.Make(w.shop, pt.Diamond(natural, pt.Mined(pt.Carat, "BW")))[0]
	w.Do(w.shop, w.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{ring, stone}))
	base = unpack(fileOf(w.signed(w.bundled(ring, stone)), ArchiveFile))
	add("bundles", "signed", base.deflate(""))
	add("bundles-false-origin", "a fact", resealed(JSONFile, `"CA"`, `"AU"`))
	changeEach(bundleName(0))
	listing := func(change func(members, *listedBundle)) []byte {
		return edited(func(m members) {
			m.edit(func(d *manifest) { change(m, &d.Bundles[0]) })
			w.reseal(m, w.shop)
		})
	}
	add("bundles-no-item", "no item", listing(func(_ members, b *listedBundle) { b.Items = nil }))
	add("bundles-bad-id", "not the id", listing(func(_ members, b *listedBundle) { b.Items[0] = "R-1" }))
	add("bundles-other-item", "not about", listing(func(_ members, b *listedBundle) { b.Items = append(b.Items, stolen.String()) }))
	add("bundles-other-summary", "other goods", listing(func(m members, b *listedBundle) {
		m[summariesName(0)], _ = w.summaries(stolen)
		b.Summaries = hashOf(m[summariesName(0)])
	}))
	add("bundles-unsummarized", "no summary", listing(func(m members, b *listedBundle) {
		delete(m, summariesName(0))
		b.Summaries = ""
	}))
	add("bundles-advised", "signed", fileOf(w.signed(w.advised(w.ring("CA"))), ArchiveFile))
	w.relation = signed.Offered
	add("own-word", "signed", fileOf(w.signed(w.withEveryField()), ArchiveFile))
	w.relation = signed.Owner

	voided := w.ring("CA")
	base = unpack(fileOf(w.signed(w.draft(voided)), ArchiveFile))
	replaced := func(file []byte, _ *signed.Report) []byte {
		return edited(func(m members) {
			m[summariesName(0)] = file
			m.edit(func(d *manifest) { d.Summaries[0].SHA256 = hashOf(file) })
			w.reseal(m, w.shop)
		})
	}
	add("endorsement-older", "older than", replaced(w.editedSummaries(func(s *signed.Summary) { s.Size++ }, voided)))
	w.Do(w.shop, &custodyv1.ItemVoid{Item: w.Ref(voided), Reason: 1})
	add("not-live", voided.String(), replaced(w.summaries(voided)))

	h.Steps(150)
	h.EventfulRing()
	h.MixedRing()
	plating, silver := pt.GoldLine(0), pt.GoldLine(pt.Gram)
	plating.FinenessPermyriad = 0
	silver.Metal = custodyv1.Metal_METAL_SILVER
	w.Make(w.shop, pt.Piece(silver, plating))
	var ids []ledger.ItemID
	for _, item := range h.Graph().Items {
		if CheckLive(item.ID, item.Status) == nil && !item.Set() {
			ids = append(ids, item.ID)
		}
	}
	add("varied", "signed", fileOf(w.signed(w.draft(ids...)), ArchiveFile))
	add("reports", "signed", fileOf(w.signed(w.withReports()), ArchiveFile))

	changed := w.ring("CA")
	add("as-shipped", "signed", w.endorsedAs(signed.Outdated, w.shipped(changed)))
	add("as-shipped-unrelated", changed.String(), w.endorsedAs(signed.Unrelated, w.shipped(changed)))
	add("outdated-not-as-shipped", changed.String(), w.endorsedAs(signed.Outdated, w.draft(changed)))
	add("version-4", "signed", fileOf(w.signed(w.draft(changed)), ArchiveFile))
	w.edition = provenance.Edition3
	add("as-shipped-version-3", changed.String(), w.endorsedAs(signed.Outdated, w.shipped(changed)))
	w.edition = provenance.Newest
	add("answered-by-other", "signed", fileOf(w.signed(w.bought(changed, Purchase{AnsweredByOther: true})), ArchiveFile))
	add("answered-later", "signed", fileOf(w.signed(w.bought(changed, Purchase{AnsweredLater: true})), ArchiveFile))
	write("vectors.json", append(must(json.MarshalIndent(vectors, "", " ")), '\n'))
}
