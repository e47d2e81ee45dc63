package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// program runs a command with -o json, checks the twins in its result or error, and returns that.
func (d *pageDealer) program(line string) (output any) {
	d.t.Helper()
	printed, err := d.command(strings.Fields(line + " -o json --passphrase-file passphrase")...).Output()
	if exit, ok := errors.AsType[*exitError](err); ok {
		printed = exit.Stderr[bytes.LastIndex(exit.Stderr, []byte("\n{"))+1:]
	}
	if err := json.Unmarshal(printed, &output); err != nil {
		d.t.Fatalf("%s: %v in %s", line, err, printed)
	}
	checkTwins(d.t, line, output)
	return output
}

// succeeds is like program for a command that must not fail.
func (d *pageDealer) succeeds(line string) any {
	d.t.Helper()
	output := d.program(line)
	if failure := pick(output, "error.message"); failure != "" {
		d.t.Fatalf("%s: %s", line, failure)
	}
	return output
}

var idAsNumbers = regexp.MustCompile(`^\[\[?(\d+ ){15,}\d+\]`)

// checkTwins finds ids and times by their looks, unlike the code under test.
func checkTwins(t *testing.T, path string, value any) {
	list, _ := value.([]any)
	for _, element := range list {
		checkTwins(t, path, element)
	}
	object, _ := value.(map[string]any)
	for name, member := range object {
		text := fmt.Sprint(member)
		if at, _ := time.Parse(time.RFC3339, text); !at.IsZero() && object[name+"_ms"] == nil {
			t.Errorf("%s: %s has no twin in milliseconds", path, name)
		}
		hasText := object[name+"_id"] != nil || object[strings.TrimSuffix(name, "s")+"_ids"] != nil
		if idAsNumbers.MatchString(text) && strings.Trim(text, "[0 ]") != "" && !hasText {
			t.Errorf("%s: %s has no twin as text", path, name)
		}
		checkTwins(t, path+"."+name, member)
	}
}

// pick returns the values at a path such as items.stock, of all elements of its arrays, with spaces between.
func pick(value any, path string) string {
	switch value := value.(type) {
	case nil:
		return ""
	case map[string]any:
		name, rest, _ := strings.Cut(path, ".")
		return pick(value[name], rest)
	case []any:
		var all []string
		for _, element := range value {
			all = append(all, strings.Fields(pick(element, path))...)
		}
		return strings.Join(all, " ")
	}
	return fmt.Sprint(value)
}

func TestContractForPrograms(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	maker, shop := newPageDealer(t, n, 0, "Maker"), newPageDealer(t, n, 0, "Shop")
	expect := func(output any, path, want string) {
		t.Helper()
		if got := pick(output, path); got != want || want == "" {
			t.Errorf("%s is %q, want %q in %v", path, got, want, output)
		}
	}
	const register = "register --carat 1 --nature natural --price 900USD --acquired bought-from-non-member --stock "
	stone := pick(maker.succeeds(register+"A-1"), "item")
	expect(maker.succeeds("bought A-1 --supplier Example --invoice 7"), "item_ids", stone)
	maker.succeeds("gaps Example")
	expect(maker.succeeds("list"), "items.part_details.origins.kind", "unknown")
	sure(0, os.WriteFile(filepath.Join(maker.home, "letter.txt"), []byte("made up"), 0o600))
	maker.succeeds("answer Example --material diamond --countries Canada --file letter.txt --yes")
	expect(maker.succeeds("list"), "items.part_details.origins.countries", "CA")
	expect(maker.succeeds("show A-1"), "part_details.item", stone)

	maker.succeeds("contact add " + strings.Fields(shop.types("card"))[0])
	maker.succeeds("shipment send A-1 --number N-1 --to Shop")
	expect(shop.succeeds("shipment show N-1"), "lines.item_id", stone)
	for range 2 {
		accepted := shop.succeeds("shipment accept N-1 --request-id 1")
		expect(accepted, "events.stock_numbers.item", stone)
		expect(accepted, "events.stock_numbers.stock", pick(shop.succeeds("list"), "items.stock"))
	}
	maker.succeeds(register + "M --pieces 50")
	split := maker.succeeds("transform split M --take 10")
	expect(split, "stock_numbers.item", pick(split, "outputs"))
	expect(split, "stock_numbers.stock", pick(maker.succeeds("list"), "items.stock"))
	for _, line := range []string{"shipment list", "inbox", "sales", "purchases", "login", "status", "history M", "find A-1"} {
		maker.succeeds(line)
	}

	// Between two pages, the cursor's item is sold, one item gets another number, and one is added.
	maker.succeeds(register + "B-1")
	maker.succeeds(register + "B-2")
	all := strings.Fields(pick(maker.succeeds("list --cursor start"), "items.item"))
	first := maker.succeeds("list --limit 2 --cursor start")
	maker.succeeds("sell --yes --price 1USD " + all[1])
	maker.succeeds("label --stock 0-1 " + all[3])
	added := pick(maker.succeeds(register+"0-2"), "item")
	seen := strings.Fields(pick(first, "items.item"))
	for page := first; pick(page, "next_cursor") != "" && len(seen) < 10; {
		page = maker.succeeds("list --limit 1 --cursor " + pick(page, "next_cursor"))
		seen = append(seen, pick(page, "items.item"))
	}
	if seen = slices.DeleteFunc(seen, func(id string) bool { return id == added }); !slices.Equal(seen, all) {
		t.Errorf("the pages have %v, want %v", seen, all)
	}

	maker.succeeds(register + "A-9")
	maker.succeeds("shipment send A-9 --number N-9 --to Shop")
	expect(maker.succeeds("shipment list --limit 1"), "has_more", "true")
	if pick(maker.succeeds("shipment list --limit 2"), "has_more") != "" {
		t.Error("a list of both shipments claims that there are more")
	}

	for line, code := range map[string]string{
		"list --bogus":                  "usage",
		"--bogus list":                  "usage",
		"list --limit x":                "usage",
		"bogus":                         "usage",
		"list --cursor x":               "invalid",
		"sell 0-2 --price much":         "bad-price",
		"label 0-2 --price 12":          "bad-price",
		"shipment send 0-2=x --to Shop": "bad-price",
		"declare 0-2 --out letter.txt":  "output-exists",
		"list --csv letter.txt":         "output-exists",
		"import none.csv":               "no-such-file",
		"sell stock:none":               "unknown-item",
	} {
		expect(maker.program(line), "error.code", code)
	}
	n.Nodes()[0].Kill()
	expect(maker.program("list --timeout 1s"), "error.code", "unreachable")
}
