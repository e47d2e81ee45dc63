//go:build unix

package main

import (
	"archive/zip"
	"bytes"
	"database/sql"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"html"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/association"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/shop"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// temptingWords look like something that the program writes, or that a browser or spreadsheet acts on.
var temptingWords = []string{
	"3.14159 g, 1234.50 USD, colour, not confirmed yet", "5 dwt, 2000000 micrograms, laboratory-grown", "a, origin unknown, weight unknown",
	`<b>&amp;</b> "%s" %d {detail} $item`, "Call your association. Ask your association.", "kimberley-cheque mass true",
	"Ask your association or a lawyer; one node says so", "The bundle verifies. The summary verifies.",
	"Every association still sees its tag and QR codes again", "too few associations answer just now, as one node says",
	"Look for it with Find. Unlock it under Today", "the record is genuine, but no node answered, so",
	"The associations' signatures were checked", "try again when the node answers, and call your association.",
	"Whoever scans its QR code is warned", "an earlier or confirmed claim until the associations dismiss it",
}

// typist makes up texts, each with a mark by which it is found again in any output.
type typist struct {
	*pageDealer
	words []string
	texts []string
	seen  map[int]bool

	refusal string // of the last form that was not saved
}

func newTypist(d *pageDealer, ids ...string) *typist {
	return &typist{pageDealer: d, words: slices.Concat(temptingWords, ids), seen: map[int]bool{}}
}

var typedMark = regexp.MustCompile(`Zq(\d+) `)

func (y *typist) text(words string) string {
	start := []string{"", "", "=1+1 "}[len(y.texts)%3]
	y.texts = append(y.texts, fmt.Sprintf("%sZq%d %s end", start, len(y.texts), words))
	return y.texts[len(y.texts)-1]
}

func (y *typist) next() string { return y.text(y.words[len(y.texts)%len(y.words)]) }

// check demands that each mark in an output stands in its whole text. A message may quote it, and a
// message or a tag may have only its start.
func (y *typist) check(where, output string) {
	y.t.Helper()
	for _, at := range typedMark.FindAllStringSubmatchIndex(output, -1) {
		n := sure(strconv.Atoi(output[at[2]:at[3]]))
		typed := y.texts[n]
		got := output[max(0, at[0]-strings.Index(typed, "Zq")):]
		y.seen[n] = true
		if strings.HasPrefix(got, typed) {
			continue
		}
		if start, _, cut := strings.Cut(got, "…"); cut && strings.HasPrefix(typed, strings.TrimSpace(start)) {
			continue
		}
		if quoted, err := strconv.QuotedPrefix(`"` + got); err == nil && strings.HasPrefix(typed, sure(strconv.Unquote(quoted))) {
			continue
		}
		y.t.Errorf("%s has\n\t%.*s\nfor\n\t%s", where, len(typed)+20, got, typed)
	}
}

var tagLineBreak = regexp.MustCompile(`</text><text [^>]*>`)

// checkFile is check for the values in JSON, CSV, HTML and workbooks.
func (y *typist) checkFile(name string, content []byte) {
	y.t.Helper()
	var value any
	if z, err := zip.NewReader(bytes.NewReader(content), int64(len(content))); err == nil {
		for _, f := range z.File {
			y.checkFile(name+"/"+f.Name, sure(fs.ReadFile(z, f.Name)))
		}
	} else if json.Unmarshal(content, &value) == nil {
		y.check(name, fmt.Sprint(value))
	} else if strings.HasSuffix(name, ".csv") {
		r := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(content, []byte("\ufeff"))))
		r.FieldsPerRecord = -1
		y.check(name, fmt.Sprint(sure(r.ReadAll())))
	} else if ext := filepath.Ext(name); ext == ".html" || ext == ".xml" {
		y.check(name, html.UnescapeString(tagLineBreak.ReplaceAllString(string(content), "")))
	}
}

// read checks what commands print, as text and as JSON.
func (y *typist) read(lines ...string) {
	y.t.Helper()
	for _, line := range lines {
		y.check(line, y.types(strings.Fields(line)...))
		y.checkFile(line+" as JSON", sure(y.command(strings.Fields(line+" -o json --passphrase-file=passphrase")...).Output()))
	}
}

func (y *typist) get(path string) string {
	y.t.Helper()
	_, page := pageGet(y.Address + path)
	y.checkFile(path+".html", []byte(page))
	return page
}

var (
	formInput     = regexp.MustCompile(`(?s)<input [^>]*>|<select .*?</select>`)
	formAttribute = regexp.MustCompile(`(?s)\s([\w-]+)(?:="([^"]*)")?`)
	formProblem   = regexp.MustCompile(`id="problem">.*`)
	formOption    = regexp.MustCompile(`<option value="([^"]*)"( selected)?`)
)

// fieldsOf returns the attributes of the inputs of a page's form. A list has its selected choice as the value.
func fieldsOf(page string) (fields []map[string]string) {
	_, form, _ := strings.Cut(page, `<form class="fields" method="post"`)
	form, _, _ = strings.Cut(form, "</form>")
	for _, element := range formInput.FindAllString(form, -1) {
		tag, options, _ := strings.Cut(element, ">")
		field := map[string]string{}
		for _, m := range formAttribute.FindAllStringSubmatch(tag, -1) {
			field[m[1]] = html.UnescapeString(m[2])
		}
		_, required := field["required"]
		for i, m := range formOption.FindAllStringSubmatch(options, -1) {
			field["type"] = "list"
			field["choices"] += " " + m[1]
			if i == 0 || m[2] != "" || required && field["value"] == "" {
				field["value"] = html.UnescapeString(m[1])
			}
		}
		fields = append(fields, field)
	}
	return fields
}

// save submits a form with what it shows, and a new text in each field that is empty. A field that refuses its text
// gets other values in turn. It checks every page on the way, and reports whether the form was saved.
func (y *typist) save(form, item string) bool {
	y.t.Helper()
	y.refusal = ""
	values, fallbacks := url.Values{}, map[string][]string{}
	fields := fieldsOf(y.get("do/" + form + "?item=" + item))
	for _, f := range fields {
		name, value := f["name"], f["value"]
		example, _, _ := strings.Cut(strings.TrimPrefix(f["placeholder"], "e.g. "), " or ")
		_, required := f["required"]
		fallbacks[name] = strings.Fields(f["choices"])
		switch isText := f["type"] == "text" || f["type"] == ""; {
		case f["type"] == "checkbox", f["type"] == "file":
			continue
		case f["type"] == "date":
			fallbacks[name] = []string{time.Now().AddDate(0, 0, 7).Format(time.DateOnly)}
		case !isText, value != "":
		case !strings.ContainsAny(example, "0123456789"):
			value, fallbacks[name] = y.next(), []string{"", example, "US"}
		case required || name == "price":
			value = example
		default:
			fallbacks[name] = []string{example}
		}
		values.Set(name, value)
	}
	for fields != nil {
		job, page := y.post("do/"+form, values.Encode())
		for range 3 {
			y.check("form "+form, html.UnescapeString(page))
			if question := promptID.FindStringSubmatch(page); question != nil {
				_, page = y.post(job, "choice=yes&question="+question[1])
			}
		}
		if question := promptID.FindStringSubmatch(page); question != nil {
			y.post(job, "cancel=yes&question="+question[1])
		}
		if strings.Contains(page, "<iframe") {
			y.get(job + "/paper")
		}
		if strings.Contains(page, ">Done<") {
			return true
		}
		y.refusal = html.UnescapeString(formProblem.FindString(page))
		fields = fieldsOf(page)
		bad := slices.IndexFunc(fields, func(f map[string]string) bool { return f["aria-invalid"] != "" && len(fallbacks[f["name"]]) > 0 })
		if bad < 0 { // the refusal may be about a text that it does not name
			slices.Reverse(fields)
			bad = slices.IndexFunc(fields, func(f map[string]string) bool {
				return typedMark.MatchString(f["value"]) && len(fallbacks[f["name"]]) > 0
			})
		}
		if bad < 0 {
			break
		}
		name := fields[bad]["name"]
		values[name], fallbacks[name] = fallbacks[name][:1], fallbacks[name][1:]
	}
	return false
}

// ring adds a piece through the page, and returns its id.
func (y *typist) ring(name string) string {
	y.t.Helper()
	stock := fmt.Sprint("R-", len(y.texts))
	y.saved("add", url.Values{"acquired": {"trade-in"}, "name": {name}, "metal": {"gold 14k 3.9g"}, "stock": {stock}, "price": {"100 USD"}, "supplier": {y.next()}})
	return regexp.MustCompile(`item/(\w+)`).FindStringSubmatch(y.get("stock?q=" + stock))[1]
}

func (y *typist) saved(form string, values url.Values) {
	y.t.Helper()
	for _, f := range fieldsOf(y.get("do/" + form + "?item=" + values.Get("item"))) {
		if !values.Has(f["name"]) {
			values.Set(f["name"], f["value"])
		}
	}
	job, page := y.post("do/"+form, values.Encode())
	if question := promptID.FindStringSubmatch(page); question != nil {
		y.check("the question of "+form, html.UnescapeString(page))
		_, page = y.post(job, "choice=yes&question="+question[1])
	}
	if y.check("form "+form, html.UnescapeString(page)); !strings.Contains(page, ">Done<") {
		y.t.Fatalf("%s was not saved: %s", form, formProblem.FindString(page))
	}
}

func TestTypedWordsAreKept(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newSelfKeptShop(t, "Example Gems")
	d.open("--passphrase-file=passphrase")
	y := newTypist(d)
	name := y.text(temptingWords[0])
	ring := y.ring(name)
	if !y.save("edit", ring) {
		t.Fatal("the form was not saved")
	}
	pairs, producer := y.text("pairs with "+ring), y.text("3.14159 g, laboratory-grown")
	y.types("register", "--carat=1", "--nature=natural", "--acquired=produced", "--origin=BW", "--stock=S-1",
		"--producer", producer, "--name", pairs)
	y.read("list", "show S-1")
	wantText(t, y.types("list"), name)
	wantText(t, y.types("show", "S-1"), producer, ring)
}

// TestTypedWordsAreKeptEverywhere finds the forms and their fields on the page, so that it covers new ones too.
func TestTypedWordsAreKeptEverywhere(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	t.Run("shop on its own", func(t *testing.T) { typeIntoShop(newSelfKeptShop(t, "Example Gems")) })
	n := pageLedger(t, 1)
	t.Run("member", func(t *testing.T) { typeIntoShop(newPageDealer(t, n, 0, "Example Gems")) })
	t.Run("clerk", func(t *testing.T) {
		y := newTypist(newClerk(t, n, 0))
		y.open("--passphrase-file=passphrase")
		for _, words := range []string{"Call your association", "Look for it with Find.", temptingWords[0], temptingWords[3]} {
			y.words = []string{words}
			for _, screen := range association.Screens() {
				if screen.Form != "" && screen.Form != "lock" {
					y.save(screen.Form, "")
				}
			}
		}
		for _, screen := range association.Screens() {
			y.visit(screen.Pattern, "")
		}
		y.read("inbox")
		y.wantSeen(20)
	})
}

func (y *typist) visit(pattern, item string) {
	y.t.Helper()
	path := strings.NewReplacer("{$}", "", "item/{item}", "item/"+item).Replace(pattern[1:])
	if !strings.ContainsAny(path, "{.") && path != "news" && !strings.HasPrefix(path, "do/") {
		y.get(path)
	}
}

func (y *typist) wantSeen(count int) {
	y.t.Helper()
	if y.t.Logf("%d of %d texts came out again", len(y.seen), len(y.texts)); len(y.seen) < count {
		y.t.Errorf("expected at least %d", count)
	}
}

func typeIntoShop(d *pageDealer) {
	d.open("--passphrase-file=passphrase")
	y := newTypist(d)
	first := y.ring(y.next())
	y.words = append(y.words, "like "+first)
	sell := func(item string) string {
		y.saved("sell", url.Values{"item": {item}, "to": {y.next()}, "address": {y.next()}, "note": {y.next()}, "price": {"100 USD"}, "country": {"US"}})
		return item
	}
	y.saved("business", url.Values{"name": {y.next()}, "address": {y.next()}})
	var saved []string
	ring, sold := first, sell(y.ring(y.next()))
	for _, screen := range shop.Screens() {
		form := screen.Form
		switch {
		case form == "" || form == "lock" || form == "backup-folder":
			continue
		case y.save(form, ring):
			if screen.NeedsItem && !screen.Prints {
				y.get("item/" + ring)
				ring = y.ring(y.next())
			}
		case screen.NeedsItem && y.save(form, sold):
			y.get("item/" + sold)
			sold = sell(y.ring(y.next()))
		default:
			d.t.Logf("%s was refused: %.120s", form, y.refusal)
			continue
		}
		saved = append(saved, form)
	}
	d.t.Logf("%d forms were saved", len(saved))
	for _, form := range []string{"edit", "business", "sell", "edit-sale", "pay", "add", "certificate"} {
		if !slices.Contains(saved, form) {
			d.t.Errorf("%s was not saved", form)
		}
	}
	for _, screen := range shop.Screens() {
		y.visit(screen.Pattern, ring)
	}
	y.read("inbox", "list", "sales", "purchases", "gaps", "undo", "business", "shipment list", "show "+ring, "show "+sold, "history "+sold)
	for _, line := range []string{
		"list --csv list.csv", "list --xlsx list.xlsx", "sales --csv sales.csv", "sales --xlsx sales.xlsx", "origins --out origins.csv",
		"paper labels --html labels.html", "paper certificate " + sold + " --html certificate.html", "declare " + ring + " --out declaration",
	} {
		y.check(line, y.types(strings.Fields(line)...))
	}
	for _, pattern := range []string{"*.csv", "*.xlsx", "*.html", "declaration/*"} {
		for _, name := range sure(filepath.Glob(filepath.Join(d.home, pattern))) {
			y.checkFile(filepath.Base(name), sure(os.ReadFile(name)))
		}
	}
	y.wantSeen(100)
}

func TestRewordedTextsAreListed(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	const altered = "ring, size not recorded for certain yet"
	d := newSelfKeptShop(t, "Example Gems")
	listed := func() (count int) {
		var inbox struct{ Warnings []string }
		sure(0, json.Unmarshal([]byte(d.types("inbox", "-o", "json")), &inbox))
		return len(slices.DeleteFunc(inbox.Warnings, func(w string) bool { return !strings.Contains(w, altered) }))
	}
	want := func(when string, count int) {
		t.Helper()
		if got := listed(); got != count {
			t.Errorf("%s: %d texts are listed, expected %d", when, got, count)
		}
	}
	for _, stock := range []string{"S-1", "S-2"} {
		d.types("register", "--carat=1", "--nature=natural", "--acquired=produced", "--stock", stock, "--name", altered)
	}
	d.types("sell", "S-2", "--to", "Customer of the "+altered)
	want("in a new book", 0)

	db := sure(sql.Open("sqlite", d.types("book", "path")))
	defer db.Close()
	asReleased := func() { sure(db.Exec(`DELETE FROM notes WHERE kind = 'texts checked'`)) }
	asReleased()
	want("in a released book", 2)
	d.types("sales", "--edit", "S-2", "--to", "Customer")
	want("after a correction", 1)
	d.types("inbox", "--keep-words")
	want("after the command's dismissal", 0)

	asReleased()
	d.open("--passphrase-file=passphrase")
	d.awaits("", "do/keep-words")
	d.post("do/keep-words", "")
	want("after the page's dismissal", 0)
}
