// Package advisory defines what speaks against an item, and the signed lists in which nodes say so.
//
// A bundle proves the past of an item, but not what was said of its documents and ancestors after the goods
// moved on. A [List] adds that without naming a business or a time. Each node computes it, and the signatures of a
// quorum make it final, an empty one too. A file of lists travels beside a bundle; [Verify] ties the two together.
// SPEC.md, section 21, has the bytes and the algorithm.
package advisory

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Kind says what happened.
type Kind uint8

// The kinds of advisories. Each has its own findings.
const (
	Withdrawn     Kind = iota + 1 // a document was withdrawn: Retracted, Mistake or Forged; File if another filing was, as forged
	Denied                        // its issuer denied a filed copy; File or Number if that was another filing
	Contrary                      // a document contradicts the record: Origin, Nature or Producer
	IssuerRevoked                 // a document's issuer lost its accreditation for cause; no finding
	Recalled                      // Origin, Nature, Treatment, Forgery, Sanctions or Theft
	StolenNumber                  // goods reported stolen had one of its numbers first; no finding
	Reused                        // a document is used beyond what it covers: Quantity, Number, File or Dropped
)

var kindNames = []string{"", "withdrawn", "denied", "contrary_finding", "issuer_revoked", "recalled", "stolen_number", "reused"}

// String returns the kind's stable name, such as "contrary_finding".
func (k Kind) String() string { return name(kindNames, uint8(k)) }

// MarshalText implements encoding.TextMarshaler.
func (k Kind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (k *Kind) UnmarshalText(text []byte) error { return named(kindNames, (*uint8)(k), text) }

// Scope says how close to the item the cause is. A smaller scope is closer.
type Scope uint8

// The scopes of advisories.
const (
	Own        Scope = iota + 1 // the goods themselves, their parts, or what they were made of
	Related                     // other goods of the same parcel
	BehindMelt                  // metal that went into a melt upstream
)

var scopeNames = []string{"", "own", "related", "behind_melt"}

// String returns "own", "related" or "behind_melt".
func (s Scope) String() string { return name(scopeNames, uint8(s)) }

// MarshalText implements encoding.TextMarshaler.
func (s Scope) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Scope) UnmarshalText(text []byte) error { return named(scopeNames, (*uint8)(s), text) }

func name(names []string, value uint8) string {
	if int(value) < len(names) {
		return names[value]
	}
	return fmt.Sprint(value)
}

func named(names []string, value *uint8, text []byte) error {
	at := slices.Index(names, string(text))
	if at < 0 {
		return fmt.Errorf("advisory: %.40q is not one of %s", text, strings.Join(names[1:], ", "))
	}
	*value = uint8(at)
	return nil
}

// Finding says what was found, or on which ground.
type Finding string

// The findings. [Kind] says which go with each kind.
const (
	Retracted Finding = "retracted" // by its issuer
	Mistake   Finding = "mistake"
	Forged    Finding = "forged"

	Origin    Finding = "origin"
	Nature    Finding = "nature"
	Producer  Finding = "producer" // or refiner
	Treatment Finding = "treatment"
	Forgery   Finding = "forgery"
	Sanctions Finding = "sanctions"
	Theft     Finding = "theft"

	Quantity Finding = "quantity" // more was drawn on a certificate than it covers
	Number   Finding = "number"   // another filing or stone has the same number
	File     Finding = "file"     // another filing has the same file
	// Dropped is a Number that the goods have dropped as a typing error. It is never red, and is in no signed list.
	Dropped Finding = "dropped"
)

// Handle identifies an advisory of one item for as long as it stands. It tells a dealer nothing about the event
// behind it. An association looks that event up by the item and the handle in order to dismiss it.
type Handle [16]byte

// HandleOf returns the handle of what an event raises on an item.
func HandleOf(item ledger.ItemID, event ledger.EventID) Handle {
	sum := sign.TagAdvisory.Sum(item[:], event[:])
	return Handle(sum[:len(Handle{})])
}

// String returns the handle in hexadecimal.
func (h Handle) String() string { return hex.EncodeToString(h[:]) }

// MarshalText implements encoding.TextMarshaler.
func (h Handle) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *Handle) UnmarshalText(text []byte) error {
	b, err := hex.DecodeString(string(text))
	if err != nil || len(b) != len(h) {
		return fmt.Errorf("advisory: %.40q is not a handle of %d hexadecimal digits", text, 2*len(h))
	}
	*h = Handle(b)
	return nil
}

// Advisory is one thing that speaks against an item. It is comparable.
type Advisory struct {
	Kind    Kind    `json:"kind"`
	Scope   Scope   `json:"scope"`
	Finding Finding `json:"finding,omitempty"`
	// Detail is what a Contrary document found: for Origin its countries ("MM TH") or, if it names none, its kind of
	// origin ("recycled"); for Nature the nature ("lab_grown"); for Producer the name. For Recalled it is "item",
	// "document" or the producer's name, and for StolenNumber and Reused the goods' own number ("GIA 6204489135").
	// It is a user's text, and may be empty.
	Detail string `json:"detail,omitempty"`
	// Document is the event that filed the document meant, if that is in the item's history up to the cut-off.
	// Otherwise, and always outside the scope Own, it is zero.
	Document ledger.EventID `json:"-"`
	Handle   Handle         `json:"handle"`
	// Confirmed marks a Contrary finding on Related goods whose document is issuer-confirmed. The bytes of a list do not
	// have this field. Only the lists that feed summaries of version 4 set it (SPEC.md, section 26.9).
	Confirmed bool `json:"-"`
}

// Red reports whether the advisory counts against the goods themselves. Others are shown, but never as an alarm.
func (a Advisory) Red() bool { return a.Scope == Own }

// plain is an Advisory without its methods.
type plain Advisory

// asJSON has the document's id in hexadecimal.
type asJSON struct {
	plain
	Document string `json:"document,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (a Advisory) MarshalJSON() ([]byte, error) {
	j := asJSON{plain: plain(a)}
	if a.Document != (ledger.EventID{}) {
		j.Document = a.Document.String()
	}
	return json.Marshal(j)
}

// UnmarshalJSON implements json.Unmarshaler.
func (a *Advisory) UnmarshalJSON(text []byte) error {
	var j asJSON
	if err := json.Unmarshal(text, &j); err != nil {
		return err
	}
	id, err := hex.DecodeString(j.Document)
	if err != nil || len(id) != 0 && len(id) != len(a.Document) {
		return fmt.Errorf("advisory: document %.80q is not an event id", j.Document)
	}
	*a = Advisory(j.plain)
	copy(a.Document[:], id)
	return nil
}
