package features

import (
	"archive/zip"
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// signedSample is a shop's declaration of a stone and a part of a parcel that came through a wholesaler. All is made up.
type signedSample struct {
	Market
	first, wholesaler, shop *Shop
	stone                   ledger.ItemID
	declared                *papers.Declared
}

func newSignedSample(tb testing.TB) signedSample {
	m := NewMarket(tb)
	s := signedSample{Market: m, first: m.Open(m.Dealer()), wholesaler: m.Open(m.Dealer()), shop: m.Open(m.Dealer())}
	s.stone = s.first.Stone("A-1").Item
	stone, parcel := shipping.LineRequest{Item: s.stone}, shipping.LineRequest{Item: m.Melee(s.first, false)}
	s.wholesaler.AcceptAll(s.first.Ship(shipping.SaleShipment, s.wholesaler, stone, parcel))
	s.shop.AcceptAll(s.wholesaler.Ship(shipping.SaleShipment, s.shop, stone, PartOf(parcel.Item, "2ct/100")))
	s.declared = Must(s.shop.Fresh().Papers.Declare(tb.Context(), papers.DeclareRequest{Sign: true, NameSuppliers: true}))
	return s
}

func verifyArchive(s *Shop, file []byte) (*declaration.Proof, error) {
	trust := Must(bundle.TrustGenesis(Must(s.Client.Genesis().Encode())))
	return declaration.Verify(bytes.NewReader(file), int64(len(file)), func(b []byte) (*bundle.Report, error) { return bundle.Verify(b, trust) })
}

func fileOf(p *declaration.Proof, name string) []byte {
	var b bytes.Buffer
	Must(0, p.Write(&b, name))
	return b.Bytes()
}

type members map[string][]byte

func membersOf(p *declaration.Proof, name string) members {
	file, m := fileOf(p, name), members{}
	for _, f := range Must(zip.NewReader(bytes.NewReader(file), int64(len(file)))).File {
		m[f.Name] = Must(io.ReadAll(Must(f.Open())))
	}
	return m
}

// with packs the members with one of them replaced or, if content is nil, removed.
func (m members) with(name string, content []byte) []byte {
	m = maps.Clone(m)
	if m[name] = content; content == nil {
		delete(m, name)
	}
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, content := range m {
		Must(Must(z.CreateHeader(&zip.FileHeader{Name: name})).Write(content))
	}
	Must(0, z.Close())
	return b.Bytes()
}

func checkEveryMemberCounts(t *testing.T, s *Shop, p *declaration.Proof, count int) {
	all := membersOf(p, declaration.ArchiveFile)
	WantEqual(t, "members", len(all), count)
	WantEqual(t, "fingerprint", Must(verifyArchive(s, all.with("", nil))).Fingerprint, p.Fingerprint)
	for name, content := range all {
		changes := [][]byte{nil, {}, content[:len(content)/2], append(slices.Clone(content), 0)}
		for at := len(content) - 1; at >= 0; at -= len(content)/12 + 1 {
			changes = append(changes, slices.Clone(content))
			changes[len(changes)-1][at] ^= 1
		}
		if name == "manifest.json" && !p.Signed { // nothing protects its release and the hashes of absent files
			changes = changes[:4]
		}
		for i, changed := range changes {
			if _, err := verifyArchive(s, all.with(name, changed)); err == nil {
				t.Errorf("change %d of %s passes", i, name)
			}
		}
	}
}

func TestOpenDeclarationCarriesSummaries(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t, ledgertest.OnVersion5)
	s := m.Open(m.Dealer())
	s.Stone("A-1")
	d := Must(s.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{Sign: true}))
	WantEqual(t, "basis, signed, unsummarized", fmt.Sprint(d.Basis, " ", d.Signed, d.Unsummarized), string(proof.BySignatures)+" true 0")
	checkEveryMemberCounts(t, s, d.Proof, 5)
	checkEveryMemberCounts(t, s, Must(s.Papers.Declare(t.Context(), papers.DeclareRequest{})).Proof, 3)

	buyer, sold := m.Open(m.Dealer()), s.Stone("A-2").Item
	buyer.AcceptAll(s.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: sold}))
	d = Must(s.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{Items: []ledger.ItemID{sold}, Sign: true}))
	WantEqual(t, "relation", Must(d, d.NotSigned).Signature.Relations[sold.String()], "former-owner")

	m = NewMarketWith(t, func(w *apitest.World, _ *api.Config) { w.NoSummaries = true })
	s = m.Open(m.Dealer())
	s.Stone("A-1")
	_, err := s.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{Sign: true})
	WantEqual(t, "code without summaries", fault.CodeOf(err), proof.NoSummary)
}

func TestSignedDeclaration(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s := newSignedSample(t)
	p := s.declared.Proof
	checkEveryMemberCounts(t, s.shop, p, 5)
	WantEqual(t, "declared mass", p.Items[0].Mass.Micrograms+p.Items[1].Mass.Micrograms, 400_000+apitest.Stone().Mass.Micrograms)
	WantEqual(t, "supplier", p.Items[0].Materials[0].Bought[0].Supplier, s.wholesaler.Book.Party.String())
	all := membersOf(p, declaration.ArchiveFile)
	maps.Copy(all, membersOf(p, declaration.WorkbookFile))
	all[declaration.DocumentFile] = fileOf(p, declaration.DocumentFile)
	first := s.first.Book.Party
	for name, content := range all {
		for _, secret := range []string{string(first[:]), first.String()[:8], "(" + first.String()[:4] + ")", hex.EncodeToString(first[:])} {
			if bytes.Contains(content, []byte(secret)) {
				t.Errorf("%s identifies the supplier's supplier", name)
			}
		}
	}
}

func TestSignedDeclarationOfAnotherRelease(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s := newSignedSample(t)
	resigned := func() []byte {
		return fileOf(Must(s.shop.Papers.SignDeclared(t.Context(), s.declared)).Proof, declaration.ArchiveFile)
	}
	s.declared.Totals[0].Text = "other words"
	file := resigned()
	p := Must(verifyArchive(s.shop, file))
	WantEqual(t, "match", p.ArchivedJSON, declaration.Recorded)
	WantEqual(t, "written again unchanged", bytes.Equal(fileOf(p, declaration.ArchiveFile), file), true)
	s.declared.Totals[0].Mass.Micrograms++
	if _, err := verifyArchive(s.shop, resigned()); err == nil {
		t.Error("a signed false total passes")
	}
}

func TestOnlyTheDeclarantSigns(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s, ctx := newSignedSample(t), t.Context()
	// signAs has the nodes endorse the signer, and hides from Sign what they said.
	signAs := func(by *Shop, p *declaration.Proof) error {
		p = Must(p.Sign(Must(by.Signer()).Key, func(d signed.Declarant, goods []signed.Subject) ([]byte, *signed.Endorsement, error) {
			d.Party = by.Book.Party
			file, e, err := by.Client.Endorse(ctx, d, goods)
			Must(e, err).Relations = slices.Repeat([]signed.Relation{signed.Owner}, len(goods))
			return file, e, nil
		}))
		_, err := verifyArchive(by, fileOf(p, declaration.ArchiveFile))
		return err
	}
	Must(0, signAs(s.shop, s.declared.Proof))
	WantEqual(t, "another member's key", errors.Is(signAs(s.wholesaler, s.declared.Proof), signed.ErrEndorsement), true)

	stranger := s.Open(s.Dealer())
	own := declaration.Declarant{Heading: declaration.Heading{Party: stranger.Book.Party.String()}}
	file, proved, err := s.shop.Client.SummaryFile(ctx, s.stone)
	batch := Must(declaration.ExtractSummaries(file, Must(proved, err)))
	refused, _ := errors.AsType[*declaration.RelationError](signAs(stranger, Must(declaration.New(own, []*declaration.Batch{batch}))))
	WantEqual(t, "another member's goods", len(refused.Unrelated), 1)

	s.wholesaler.AcceptAll(s.shop.Ship(shipping.MemoShipment, s.wholesaler, shipping.LineRequest{Item: s.stone}))
	refused, _ = errors.AsType[*declaration.RelationError](signAs(s.shop, s.declared.Proof))
	WantEqual(t, "goods that moved since", len(refused.Outdated), 1)
	_, err = s.shop.Papers.SignDeclared(ctx, s.declared)
	WantEqual(t, "signing them", fault.CodeOf(err), papers.DeclarationOutdated)
}

func TestNewsBeforeSigningIsNotSignedAway(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	ctx, m := t.Context(), NewMarket(t)
	seller, shop, first, second := m.Open(m.Dealer()), m.Open(m.Dealer()), m.Open(m.Association(0)), m.Open(m.Association(1))
	lot := m.Melee(seller, false)
	shop.AcceptAll(seller.Ship(shipping.SaleShipment, shop, PartOf(lot, "2ct/100")))
	isRecalled := func(d *papers.Declared) bool { return len(d.Concerns) > 0 && d.Concerns[0].Code == summary.Recalled }

	read := Must(shop.Fresh().Papers.Declare(ctx, papers.DeclareRequest{}))
	seller.Stone("A-1")
	WantEqual(t, "signed after an unrelated entry", Must(shop.Papers.SignDeclared(ctx, read)).Signed, true)

	// The recall comes while a second declaration waits for its passphrase.
	openKey, now := shop.Signer, shop.Now
	shop.Signer = func() (business.Signer, error) {
		recall := oversight.Recall{Item: lot, Ground: custodyv1.RecallGround_RECALL_GROUND_SANCTIONS, Second: second.Book.Party}
		first.Jointly(Must(first.Oversight.PlanRecall(ctx, recall)), second)
		shop.Signer, shop.Now = openKey, func() time.Time { return now().Add(time.Minute) }
		return openKey()
	}
	waited := Must(shop.Papers.Declare(ctx, papers.DeclareRequest{Sign: true}))
	WantEqual(t, "signed with the recall", waited.Signed && isRecalled(waited), true)

	today, err := shop.Papers.SignDeclared(ctx, read)
	WantEqual(t, "signing what was read before", fault.CodeOf(err), papers.DeclarationOutdated)
	WantEqual(t, "offered in its place", !today.Signed && isRecalled(today), true)
	WantEqual(t, "that one signed", Must(shop.Papers.SignDeclared(ctx, today)).Signed, true)
}

func TestLinesOfAnUnsignedArchive(t *testing.T) {
	t.Parallel()
	s := newSignedSample(t)
	all := membersOf(Must(s.shop.Papers.Declare(t.Context(), papers.DeclareRequest{})).Proof, declaration.ArchiveFile)
	WantEqual(t, "signed", Must(verifyArchive(s.shop, all.with("", nil))).Signed, false)
	manifest := all["manifest.json"]
	_, err := verifyArchive(s.shop, all.with("manifest.json", bytes.Replace(manifest, []byte(":400000,"), []byte(":2000000,"), 1)))
	WantText(t, err, "quantity")
	all["summaries/00002.summary"] = all["summaries/00001.summary"]
	_, err = verifyArchive(s.shop, all.with("manifest.json", regexp.MustCompile(`\{"sha256".*?\]\}`).ReplaceAll(manifest, []byte("$0,$0"))))
	WantText(t, err, "twice")
}

func TestHistoryMustGiveTheSummary(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s := newSignedSample(t)
	own := s.shop.Stone("B-1").Item // the shop may read its entries
	d := Must(s.shop.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{Items: []ledger.ItemID{own}}))
	s.wholesaler.AcceptAll(s.shop.Ship(shipping.SaleShipment, s.wholesaler, shipping.LineRequest{Item: own}))
	_, proved, err := s.shop.Client.Bundle(t.Context(), own)
	Must(0, d.History().Add(Must(proved, err)))
	d.Summaries()[0].Body = d.Summaries()[0].WithBody().Body
	d.Summaries()[0].Body.Parts[0].Origins[0].Countries = "AU"
	err = d.History().Add(proved)
	if mismatch, ok := errors.AsType[*declaration.MismatchError](err); !ok || mismatch.Item != d.Summaries()[0].Item {
		t.Errorf("a summary with another origin: %v", err)
	}
}

// FuzzSignedArchive checks that whatever verifies says what the sample says.
func FuzzSignedArchive(f *testing.F) {
	s := newSignedSample(f)
	all := membersOf(s.declared.Proof, declaration.ArchiveFile)
	names := slices.Sorted(maps.Keys(all))
	for i := range names {
		f.Add(uint8(i), uint16(40), uint8(1), []byte("0"))
	}
	// Each process has its own sample, so an input is an edit.
	f.Fuzz(func(t *testing.T, member uint8, offset uint16, cut uint8, inserted []byte) {
		name := names[int(member)%len(names)]
		content := all[name]
		at := int(offset) % len(content)
		p, err := verifyArchive(s.shop, all.with(name, slices.Concat(content[:at], inserted, content[min(at+int(cut), len(content)):])))
		if err == nil && !bytes.Equal(fileOf(p, declaration.JSONFile), all[declaration.JSONFile]) {
			t.Error("another declaration verifies")
		}
	})
}
