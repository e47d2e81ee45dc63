package agreement

import (
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var errFailedRead = errors.New("made-up failure of a read")

// readInPassing has the kinds of notes that an output may read without needing them, with the reasons. If the output
// goes on after a failed read of such a kind, it must say exactly what it says otherwise.
var readInPassing = map[book.Kind]string{
	book.Keeping.Kind():         "the sync looks for memos to finish, and the next sync looks again",
	book.Unposted.Kind():        "the sync looks for mail to send",
	book.UnpostedRequest.Kind(): "the sync looks for mail to send",
	book.CustomerRequest.Kind(): "the sync looks for questions to pass on",
}

// TestFailedReadFailsTheOutput makes the read of each kind of note fail in turn, in the shop of TestGoldenOutputs.
// An output that reads the kind must fail, and any other output must stay the same.
func TestFailedReadFailsTheOutput(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOf(t, true)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "holder": w.holder, "prospect": w.prospect})
	_, story, _ := strings.Cut(read("testdata", "shop.txt"), "\n== story\n")
	story, _, _ = strings.Cut(story, "\n== ")
	for line := range strings.Lines(story) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			p.play(line)
		}
	}
	p.play("as owner")
	p.play("list") // the sync completes the book

	kinds := declaredKinds(t)
	for _, line := range []string{
		"list",
		"show D-3", // a supplier's answer contradicts its record
		"show R-2", // it is sold, and only the book has its karat
		"paper certificate D-3 --site {site} --html {out}.html",
		"screen --stock --policy us-russian-diamonds",
		"shipment print INV-0001 --out {out}.html",
		"declare --sale SALE-2 --for customer --out {out}",
	} {
		t.Run(line, func(t *testing.T) {
			checkFailedReads(t, kinds, "", func() (text string, failed bool) {
				text = p.command(line, true)
				printsOnlyTheError := strings.HasPrefix(strings.TrimSpace(text), "-- standard error") && !strings.Contains(text, "-- file")
				return text, printsOnlyTheError && strings.Contains(text, "-- exit code")
			})
		})
	}
	t.Run("API item", func(t *testing.T) {
		path := p.expand("items/{D-3}", "")
		serveAPI(t, w.owner, func(get func(path string) (string, int)) {
			// The server syncs in the background, so only the reads of the request's handler fail.
			checkFailedReads(t, kinds, "web/api.getItem(", func() (string, bool) {
				w.owner.changeBook()
				body, status := get(path)
				return p.normalize(body), status != http.StatusOK
			})
		})
	})
}

// checkFailedReads runs an output with failing reads of notes. Only reads below a caller fail, unless caller is "".
func checkFailedReads(t *testing.T, kinds []book.Kind, caller string, output func() (text string, failed bool)) {
	// run returns the kinds that the output has tried to read.
	run := func(failing ...book.Kind) (text string, failed bool, tried []book.Kind) {
		var lock sync.Mutex
		isTried := map[book.Kind]bool{}
		stop := book.InterceptReads(func(query string, args []any) (err error) {
			inQuery := kindsOfQuery(kinds, query, args)
			if inQuery == nil || caller != "" && !strings.Contains(string(debug.Stack()), caller) {
				return nil
			}
			lock.Lock()
			defer lock.Unlock()
			for _, kind := range inQuery {
				isTried[kind] = true
				if slices.Contains(failing, kind) {
					err = errFailedRead
				}
			}
			return err
		})
		defer stop()
		text, failed = output()
		lock.Lock()
		defer lock.Unlock()
		return text, failed, slices.Sorted(maps.Keys(isTried))
	}

	// 1. Find what the output says and reads. The first run fills the book's caches.
	run()
	want, failed, needed := run()
	if failed || len(needed) == 0 {
		t.Fatalf("the output reads %q, and says:\n%s", needed, want)
	}

	check := func(failing ...book.Kind) {
		got, failed, tried := run(failing...)
		failures := slices.DeleteFunc(tried, func(kind book.Kind) bool { return !slices.Contains(failing, kind) })
		mayGoOn := !slices.ContainsFunc(failures, func(kind book.Kind) bool { return readInPassing[kind] == "" })
		switch {
		case failed && len(failures) > 0:
		case got != want:
			t.Errorf("after failed reads of %q, the output is\n%s\nand not\n%s", failures, got, want)
		case !mayGoOn:
			t.Errorf("the output ignores failed reads of %q", failures)
		}
	}

	// 2. Make each of those kinds fail in turn.
	for _, kind := range needed {
		check(kind)
	}

	// 3. One run shows that the output depends on none of the other kinds.
	check(slices.DeleteFunc(slices.Clone(kinds), func(kind book.Kind) bool { return slices.Contains(needed, kind) })...)
}

// declaredKinds returns the names of all kinds of notes.
func declaredKinds(t *testing.T) (kinds []book.Kind) {
	declaration := regexp.MustCompile(`(?m)^\t\w+ +(?:NoteKind|FeatureNote)\[.*\] += "([^"]+)"`)
	for _, match := range declaration.FindAllStringSubmatch(read("../../local/book/notekinds.go"), -1) {
		kinds = append(kinds, book.Kind(match[1]))
	}
	if !slices.Contains(kinds, book.ContraryAnswers.Kind()) || !slices.Contains(kinds, book.Manifest.Kind()) {
		t.Fatalf("found only the kinds %q", kinds)
	}
	return kinds
}

// kindsOfQuery returns the kinds of notes that a query names: in its text, as an argument, or in a JSON list.
func kindsOfQuery(kinds []book.Kind, query string, args []any) (found []book.Kind) {
	if !strings.Contains(query, "notes") {
		return nil
	}
	for _, kind := range kinds {
		namesKind := func(arg any) bool {
			text, _ := arg.(string)
			return text == string(kind) || strings.HasPrefix(text, "[") && strings.Contains(text, `"`+string(kind)+`"`)
		}
		if strings.Contains(query, "kind = '"+string(kind)+"'") || slices.ContainsFunc(args, namesKind) {
			found = append(found, kind)
		}
	}
	return found
}

// changeBook writes a note that no output shows, so that a running server drops what it remembers of the book.
func (b *company) changeBook() {
	a := b.newApp(io.Discard, io.Discard)
	defer a.Close()
	must(0, a.ChooseProfile())
	opened := must(a.Book())
	defer opened.Close()
	must(0, book.ExportedOrigin.Set(opened, b.unique(), true))
}

// serveAPI serves a company's web API in this process while use runs. The function get returns a body and its status.
func serveAPI(t *testing.T, b *company, use func(get func(path string) (string, int))) {
	a := b.newApp(io.Discard, io.Discard)
	defer a.Close()
	a.PassphrasePath = b.file("", passphrase)
	must(0, a.ChooseProfile())
	token := must(must(api.TokensOf(&a.Account)).Create(api.Token{Name: "reader" + b.unique(), Scopes: []api.Scope{api.Read}}))
	ctx, stop := context.WithCancel(t.Context())
	address, ended := make(chan string, 1), make(chan error, 1)
	go func() {
		defer close(address)
		ended <- api.Serve(ctx, &a.Account, api.Options{Address: "127.0.0.1:0"}, func(url string) error {
			address <- url
			return nil
		})
	}()
	defer func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	url, isServing := <-address
	if !isServing {
		return
	}
	use(func(path string) (string, int) {
		request := must(http.NewRequest(http.MethodGet, url+"/v1/"+path, nil))
		request.Header.Set("Authorization", "Bearer "+token)
		response := must(http.DefaultClient.Do(request))
		defer response.Body.Close()
		return string(must(io.ReadAll(response.Body))), response.StatusCode
	})
}
