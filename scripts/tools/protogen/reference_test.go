package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// shopProto is made up. It has one of everything that the reference can show.
const shopProto = `// What a shop calls.
syntax = "proto3";
package custody.v1;
import "demo/v1/base.proto";
import "google/protobuf/timestamp.proto";

// Backroom is internal.
service Backroom {
  option deprecated = true;
  // Count counts.
  rpc Count(Empty) returns (Empty) { option deprecated = true; }
}

// Counter sells.
//
//   buyer  ->  seller
service Counter {
  // Sell sells
  // a | b.
  rpc Sell(Sale) returns (demo.v1.Stone);
  // Upload takes many.
  rpc Upload(stream Sale) returns (Empty);
  // Follow gives many.
  rpc Follow(Empty) returns (stream Sale);
}

message Empty {}

// Sale is one sale.
message Sale {
  message Line { Kind kind = 1; }
  // Above.
  repeated Line lines = 7; // Behind.
  map<string, demo.v1.Stone> stones = 2;

  // The rest is rare.

  google.protobuf.Timestamp at = 3;
  optional uint32 count = 4 [deprecated = true];
  // Who pays.
  oneof payer {
    bytes party = 5;
  }
}

enum Kind {
  KIND_UNSPECIFIED = 0;
  KIND_OLD = 3 [deprecated = true]; // Gone.
}
`

var shopAudiences = []audience{
	{title: "For buyers", intro: "Open.", services: []string{"custody.v1.Counter"}},
	{title: "For staff", intro: "Closed.", services: []string{"custody.v1.Backroom"}},
}

func referenceOf(t *testing.T, source string, audiences []audience) (string, error) {
	t.Helper()
	root := t.TempDir()
	writeProto(t, root, "demo/v1/base.proto", baseProto)
	writeProto(t, root, "shop.proto", source)
	req, err := compile(t.Context(), root, []string{"demo/v1/base.proto", "shop.proto"})
	if err != nil {
		t.Fatal(err)
	}
	page, err := reference(req, audiences)
	return string(page), err
}

func TestReferenceShowsEverythingInOrder(t *testing.T) {
	page, err := referenceOf(t, shopProto, shopAudiences)
	if err != nil {
		t.Fatal(err)
	}
	rest := page
	for _, want := range []string{
		"This page is generated",
		"| [For buyers](#for-buyers) | [Counter](#counter) |",
		"## For buyers\n\nOpen.\n\n### Counter\n\nCounter sells.\n\n```text\n   buyer  ->  seller\n```",
		"| `Sell` | [Sale](#sale) | [demo.v1.Stone](#demov1stone) | Sell sells a \\| b. |",
		"| `Upload` | stream of [Sale](#sale) | [Empty](#empty) |",
		"| `Follow` | [Empty](#empty) | stream of [Sale](#sale) |",
		"### Backroom\n\n**Deprecated.**",
		"| **Deprecated.** Count counts. |",
		"## shop.proto\n\nWhat a shop calls.",
		"### Empty\n\nThis message has no fields.",
		"### Sale\n\nSale is one sale.",
		"| `lines` | 7 | repeated [Sale.Line](#saleline) | Above. Behind. |",
		"| `stones` | 2 | map from string to [demo.v1.Stone](#demov1stone) |",
		"|  |  |  | *The rest is rare.* |\n| `at` | 3 | `google.protobuf.Timestamp` |",
		"| `count` | 4 | optional uint32 | **Deprecated.** |",
		"| `party` | 5 | bytes, in `payer` |  |\n\nAt most one field of `payer` is set. Who pays.\n\n### Sale.Line",
		"| `kind` | 1 | [Kind](#kind) |",
		"| `KIND_OLD` | 3 | **Deprecated.** Gone. |",
		"### demo.v1.Stone\n\nStone is one stone.",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("the page lacks %q, or has it too early:\n%s", want, page)
		}
	}

	var anchors []string
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(page, -1) {
		anchors = append(anchors, anchor(heading[1]))
	}
	for _, target := range regexp.MustCompile(`\]\(#(.*?)\)`).FindAllStringSubmatch(strings.Replace(page, preface, "", 1), -1) {
		if !slices.Contains(anchors, target[1]) {
			t.Errorf("the link to #%s leads to no heading", target[1])
		}
	}
}

func TestReferenceLeavesOutWhatIsInternal(t *testing.T) {
	source := strings.Replace(shopProto, "Count(Empty)", "Count(Shelf)", 1) + "message Shelf { Kind kind = 1; }"
	page, err := referenceOf(t, source, []audience{shopAudiences[0], {isInternal: true, services: shopAudiences[1].services}})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"Backroom": false, "Shelf": false, "### Empty": true, "### Kind": true} {
		if strings.Contains(page, name) != want {
			t.Errorf("the page has %s: %t", name, !want)
		}
	}
}

func TestReferenceRefuses(t *testing.T) {
	withStranger := append(slices.Clone(shopAudiences), audience{title: "Others", services: []string{"custody.v1.Gone"}})
	for _, tt := range []struct {
		name, source string
		audiences    []audience
		culprit      string
	}{
		{"service without an audience", shopProto, shopAudiences[:1], "custody.v1.Backroom"},
		{"audience with an unknown service", shopProto, withStranger, "custody.v1.Gone"},
		{"service without a comment", strings.Replace(shopProto, "// Backroom is internal.", "", 1), shopAudiences, "custody.v1.Backroom"},
		{"method without a comment", strings.Replace(shopProto, "// Follow gives many.", "", 1), shopAudiences, "custody.v1.Counter.Follow"},
		{"one anchor twice", shopProto + "message SaleLine {}", shopAudiences, "SaleLine"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if _, err := referenceOf(t, tt.source, tt.audiences); err == nil || !strings.Contains(err.Error(), tt.culprit) {
				t.Errorf("error %v, want one that names %s", err, tt.culprit)
			}
		})
	}
}

func TestCommentsAreText(t *testing.T) {
	for comment, want := range map[string]string{
		" 9*10^15 or 2*3\n":        `9\*10^15 or 2\*3`,
		" [from, to) and [a](b)\n": `\[from, to) and \[a\](b)`,
		" <b> &amp; ~x~ $y$ \\\n":  `\<b\> \&amp; \~x\~ \$y\$ \\`,
		" not_after_ms, _this_\n":  `not_after_ms, \_this\_`,
		" `page_token` and ` too":  "`page_token` and \\` too",
		" # one\n two\n":           `\# one two`,
		" - one\n":                 `\- one`,
		" 1. one\n":                `1\. one`,
		" one\n\n two\n":           "one\n\ntwo",
		"   ```\n":                 "````text\n   ```\n````",
	} {
		if got := strings.Join(blocks(comment), "\n\n"); got != want {
			t.Errorf("%q gives %q, want %q", comment, got, want)
		}
	}
}

func TestCheckFindsAStalePageAndWritesNothing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "grpc.md")
	for _, page := range []string{"first", "second"} { // the file is missing, and then old
		before, _ := os.ReadFile(path)
		if err := updatePage(path, []byte(page), true); err == nil {
			t.Errorf("the check passed before %q was written", page)
		}
		if after, _ := os.ReadFile(path); string(after) != string(before) {
			t.Errorf("the check wrote %q", after)
		}
		if err := updatePage(path, []byte(page), false); err != nil {
			t.Fatal(err)
		}
		if err := updatePage(path, []byte(page), true); err != nil {
			t.Errorf("after writing %q: %v", page, err)
		}
	}
}
