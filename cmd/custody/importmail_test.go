//go:build unix

package main

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// mailWith returns a made-up message, sent on a day of January 2026, with files attached as file-1 and so on.
func mailWith(day int, files ...[]byte) []byte {
	text := fmt.Sprintf("Date: %d Jan 2026 09:00 +0000\nContent-Type: multipart/mixed; boundary=outer\n\n", day)
	text += "--outer\nContent-Type: text/plain\n\nHere is our answer.\n"
	for n, file := range files {
		text += fmt.Sprintf("--outer\nContent-Type: application/octet-stream; name=file-%d\nContent-Transfer-Encoding: base64\n\n%s\n",
			n+1, base64.StdEncoding.EncodeToString(file))
	}
	return []byte(text + "--outer--\n")
}

// zipWith packs attachments, as "Download all" does.
func zipWith(files ...[]byte) []byte {
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	for n, file := range files {
		sure(sure(z.Create(fmt.Sprint("file-", n+1))).Write(file))
	}
	sure(0, z.Close())
	return packed.Bytes()
}

func mailboxOf(messages ...[]byte) (mailbox []byte) {
	for _, message := range messages {
		mailbox = fmt.Appendf(mailbox, "From sales@example.org Thu Jan  1 09:00:00 2026\n%s\n", message)
	}
	return mailbox
}

// buyAndAsk registers a band from a supplier, on an invoice with the band's number, and returns the e-mail with the request.
func (s *served) buyAndAsk(stock, supplier string) api.Attachment {
	ask[api.Result](s, "/items", bands(stock, 1, object{"supplier": supplier, "invoice": stock}))
	return s.file(ask[api.Paper](s, "/supplier-requests", object{"supplier": supplier}).Files[0])
}

// filledIn returns a request as a CSV file in which every row has a country of mining.
func filledIn(request api.Attachment, country string) []byte {
	var table shoptest.RequestTable
	for row := range sure(sheet.Read(parse.Attachments(request.Content)[1], sheet.Format{}, nil))[0].Rows {
		if len(row.Cells) > 1 {
			table = append(table, slices.Clone(row.Cells))
		}
	}
	var columns []sheet.Column
	for _, header := range table[0] {
		columns = append(columns, sheet.Column{Header: header})
	}
	for row := 1; row < len(table); row++ {
		table.Set(row, "Country of mining", country)
	}
	var file bytes.Buffer
	sure(0, sheet.Write(&file, sheet.Format{}, columns, table[1:]))
	return file.Bytes()
}

// replyOfNewSupplier returns the e-mail in which a supplier that uses this program tells the shop where a band's gold is from.
func replyOfNewSupplier(t *testing.T, shop *served, stock, country string) []byte {
	supplier, _ := serveAlone(t)
	ask[api.Result](supplier, "/items", bands(stock, 1, object{"parts": []object{{"metal": "gold 18K", "mass": "4g", "origin": country}}}))
	ask[api.Result](supplier, "/shipments", object{
		"kind": "sale", "number": stock, "non_member": object{"name": "Example Jewelers", "country": "US"}, "lines": []object{{"item": stock, "price": "310 USD"}},
	})
	ask[api.Opened](supplier, "/customer-requests", object{"customer": "Example Jewelers", "file": shop.buyAndAsk(stock, "Supplier of "+stock)})
	return supplier.file(ask[api.Paper](supplier, "/replies", object{"customer": "Example Jewelers"}).Files[0]).Content
}

func (s *served) wantGaps(want ...string) {
	s.t.Helper()
	sure(s.command("list").Output()) // It syncs the book.
	var got []string
	for _, gap := range ask[api.GapList](s, "/gaps", nil).Gaps {
		got = append(got, gap.Stock)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		s.t.Errorf("the goods of unknown origin are %q, want %q", got, want)
	}
}

// storedAsReleased packs an archive again as earlier releases did, which stored the archives inside it.
func storedAsReleased(archive []byte) []byte {
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	for _, member := range sure(zip.NewReader(bytes.NewReader(archive), int64(len(archive)))).File {
		sure(io.Copy(sure(z.CreateHeader(&zip.FileHeader{Name: member.Name, Method: zip.Store})), sure(member.Open())))
	}
	sure(0, z.Close())
	return packed.Bytes()
}

func TestImportTakesEveryAnswerInAFile(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop, computer := serveAlone(t)
	first, second := replyOfNewSupplier(t, shop, "A-1", "CA"), replyOfNewSupplier(t, shop, "B-1", "PE")
	third := filledIn(shop.buyAndAsk("C-1", "Example Castings"), "Ghana")
	archive := parse.Attachments(first)[2]
	for _, member := range sure(zip.NewReader(bytes.NewReader(archive), int64(len(archive)))).File {
		if member.Method != zip.Deflate { // A streaming reader cannot find the end of a stored member without a size.
			t.Errorf("%s is not deflated", member.Name)
		}
	}

	// The file ends right after the proof of its invoice, or a little later.
	released := storedAsReleased(archive)
	const endRecordBytes = 22
	endOfProof := bytes.Index(released, []byte("PK\x05\x06")) + endRecordBytes
	for _, cut := range [][]byte{released[:endOfProof], released[:endOfProof+100], archive[:len(archive)-30]} {
		computer.write("reply.zip", cut)
		computer.fails(transfer.CutShort, "import", "reply.zip")
		computer.write("reply.eml", mailWith(1, cut))
		computer.fails(transfer.CutShort, "import", "reply.eml")
	}
	computer.write("reply.zip", released)
	computer.run("import", "reply.zip", "--check")
	shop.wantGaps("A-1", "B-1", "C-1")

	files := map[string][]byte{
		"forwarded.eml": mailWith(1, first, second, third, first),
		"inbox.mbox":    mailboxOf(first, second, mailWith(1, third)),
		"all.zip":       zipWith(parse.Attachments(first)[1], archive, second, third),
	}
	for name, content := range files {
		computer.write(name, content)
		var result struct{ Answers []object }
		if _ = json.Unmarshal(sure(shop.command("import", name, "--check", "-o", "json").Output()), &result); len(result.Answers) != 3 {
			t.Errorf("%s has %d answers, want 3", name, len(result.Answers))
		}
	}

	// An answer that cannot be read is named, and holds up no other.
	computer.write("cut.mbox", mailboxOf(first, mailWith(1, third), second[:len(second)-2000]))
	computer.fails(transfer.NotAllImported, "import", "cut.mbox")
	shop.wantGaps("B-1", "C-1") // nobody has read the text of the e-mail with the workbook
	computer.fails(transfer.NotAllImported, "import", "cut.mbox", "--accept=unread-text")
	shop.wantGaps("B-1")
	computer.run("import", "forwarded.eml", "--accept=unread-text")
	shop.wantGaps()
}

func TestAPITakesEveryAnswerInAFile(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop, _ := serveAlone(t)
	castings, findings := shop.buyAndAsk("C-1", "Example Castings"), shop.buyAndAsk("F-1", "Example Findings")
	mailbox := mailboxOf(
		mailWith(3, filledIn(castings, "Peru")),
		mailWith(2, filledIn(castings, "Ghana"), filledIn(findings, "Canada"), []byte("%PDF made up")),
		castings.Content[bytes.Index(castings.Content, []byte("MIME-Version")):], // the request itself
	)
	request := object{"file": api.Attachment{Name: "inbox.mbox", Content: mailbox}, "accept": []fault.Code{origin.UnreadText}}
	if p := shop.refuses(api.NotAccepted, shop.token, "/answers", request); p.Others == nil || p.Others.Recorded != 2 {
		t.Errorf("beside the contradicting answer: %+v", p.Others)
	}
	shop.wantGaps()

	request["accept"] = []fault.Code{origin.UnreadText, origin.ContraryFinding}
	r := ask[api.AnswerResult](shop, "/answers", request)
	leftOut := slices.DeleteFunc(r.Warnings, func(w api.Warning) bool { return w.Code != string(transfer.NotImported) })
	if r.Recorded != 1 || len(leftOut) != 1 || !strings.Contains(leftOut[0].Text, "file-3") {
		t.Errorf("recorded %d, left out %+v", r.Recorded, leftOut)
	}
	if got := ask[api.Item](shop, "/items/C-1", nil).Parts[0].Origins[0].Countries; !slices.Equal(got, []string{"PE"}) {
		t.Errorf("the origin is %q, want that of the later answer", got)
	}
}

func TestAllTextOfAnEMailCounts(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop, _ := serveAlone(t)
	mail := string(mailWith(1, filledIn(shop.buyAndAsk("C-1", "Example Castings"), "Ghana")))
	const plain = "text/plain\n\nHere is our answer."
	for _, changed := range []string{
		strings.Replace(mail, plain, plain+"\n> This gold is from Russia.", 1),
		strings.Replace(mail, plain, "text/html\n\n<style>p{}</style><p>This gold is <b>Rus</b>sian</p>", 1),
		"Subject: Gold from Russia\n" + mail,
	} {
		file := api.Attachment{Name: "answer.eml", Content: []byte(changed)}
		shop.refuses(origin.AnswerHasErrors, shop.token, "/answers", object{"file": file, "accept": []fault.Code{origin.UnreadText}})
	}
	const attached = "message/rfc822\n\nContent-Type: text/html\n\nThis gold is from Russia."
	file := api.Attachment{Name: "answer.eml", Content: []byte(strings.Replace(mail, plain, attached, 1))}
	warnings := shop.refuses(api.NotAccepted, shop.token, "/answers", object{"file": file}).Warnings
	wantText(t, fmt.Sprint(warnings), "This gold is from Russia.", "file-1")
	shop.wantGaps("C-1")
}

// Scripts read the result of one supplier's workbooks as a single answer.
func TestWorkbooksOfOneSupplierAddUp(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop, computer := serveAlone(t)
	first := filledIn(shop.buyAndAsk("C-1", "Example Castings"), "Ghana")
	computer.write("first.xlsx", first)
	computer.run("import", "first.xlsx")
	second := filledIn(shop.buyAndAsk("C-2", "Example Castings"), "Ghana")
	computer.write("both.eml", mailWith(1, first, second))
	var result struct {
		Supplier  string
		Recorded  int
		Unchanged int `json:"already_recorded"`
		Open      int `json:"still_open"`
	}
	if err := json.Unmarshal(sure(shop.command("import", "both.eml", "--accept=unread-text", "-o", "json").Output()), &result); err != nil {
		t.Fatal(err)
	}
	if result.Supplier != "Example Castings" || result.Recorded != 1 || result.Unchanged == 0 || result.Open != 0 {
		t.Errorf("the result is %+v", result)
	}
}
