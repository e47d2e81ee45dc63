package declaration

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

const (
	manifestFile   = "manifest.json"
	manifestFormat = "custody-declaration-proof/v2"
	releasedFormat = "custody-declaration-proof/v1" // has neither Release nor Files

	// anyDestination is the destination of a declaration with every statement that may apply.
	anyDestination = "any"

	// renderingBytesMax bounds what Release and Files add to a manifest.
	renderingBytesMax = 1024
)

// manifest has the hash of every other member of the archive and file of the folder.
type manifest struct {
	Format    string         `json:"format"`
	Declarant Declarant      `json:"own_word"`
	Bundles   []listedBundle `json:"bundles,omitempty"`
	// Summaries take the place of Bundles. Only they come with a Destination.
	Summaries   []listedSummaries `json:"summaries,omitempty"`
	Destination string            `json:"destination,omitempty"`
	Key         sign.PublicKey    `json:"key,omitzero"` // that signs the manifest

	Release string            `json:"release,omitempty"` // that wrote the documents
	Files   map[string]string `json:"files,omitempty"`   // the hash of each of documents
}

type listedBundle struct {
	SHA256    string   `json:"sha256"`
	Lists     string   `json:"advisories_sha256,omitempty"`
	Summaries string   `json:"summaries_sha256,omitempty"`
	Items     []string `json:"items"` // the subjects that are declared
}

type listedSummaries struct {
	SHA256 string `json:"sha256"`
	Lines  []line `json:"lines"` // one for each summary, in order
}

// line is the quantity that is declared of an item.
type line struct {
	Item       string `json:"item"`
	Micrograms uint64 `json:"micrograms"`
	Count      uint32 `json:"count"`
}

func (b *Batch) lines() (all []line) {
	for _, item := range b.items {
		all = append(all, line{item.ID, item.Mass.Micrograms, item.Count})
	}
	return all
}

func (m *manifest) add(b *Batch) {
	if b.file == nil {
		m.Summaries = append(m.Summaries, listedSummaries{hashOf(b.summaries), b.lines()})
		m.Destination = m.destination()
		return
	}
	listed := listedBundle{SHA256: hashOf(b.file)}
	if b.lists != nil {
		listed.Lists = hashOf(b.lists)
	}
	if b.summaries != nil {
		listed.Summaries = hashOf(b.summaries)
	}
	for _, item := range b.items {
		listed.Items = append(listed.Items, item.ID)
	}
	m.Bundles = append(m.Bundles, listed)
}

// proofs returns the names of the members that the manifest calls for, except itself and the JSON.
func (m manifest) proofs() (names []string) {
	for i, listed := range m.Bundles {
		if names = append(names, bundleName(i)); listed.Lists != "" {
			names = append(names, listsName(i))
		}
		if listed.Summaries != "" {
			names = append(names, summariesName(i))
		}
	}
	for i := range m.Summaries {
		names = append(names, summariesName(i))
	}
	if !m.Key.IsZero() {
		names = append(names, signatureFile, endorsementFile)
	}
	return names
}

// inputs returns the manifest in releasedFormat. Its hash is the fingerprint, which the documents print, and which
// stays when another release writes them again.
func (m manifest) inputs() ([]byte, error) {
	m.Format = releasedFormat
	m.Release = ""
	m.Files = nil
	return json.Marshal(m)
}

// manifestStart returns the first bytes of a manifest.
func manifestStart(format string) []byte { return []byte(`{"format":"` + format + `",`) }

var manifestEnd = lazyregexp.New(`^,"release":"[^"]{1,100}","files":\{[^{}]*\}\}$`)

// inputsOf returns the inputs of a file in manifestFormat, as its writer spelled them. It returns nil if the file
// does not begin and end as SPEC.md 23.3 requires.
func inputsOf(file []byte) []byte {
	rest, ok := bytes.CutPrefix(file, manifestStart(manifestFormat))
	end := bytes.LastIndex(rest, []byte(`,"release":`))
	if !ok || end < 0 || !manifestEnd.Match(rest[end:]) {
		return nil
	}
	return slices.Concat(manifestStart(releasedFormat), rest[:end], []byte("}"))
}

// manifestOf is the inverse of inputsOf.
func manifestOf(inputs []byte, release string, files map[string]string) []byte {
	name, _ := json.Marshal(release) // strings always encode
	hashes, _ := json.Marshal(files)
	middle := inputs[len(manifestStart(releasedFormat)) : len(inputs)-1]
	return fmt.Appendf(manifestStart(manifestFormat), `%s,"release":%s,"files":%s}`, middle, name, hashes)
}

// fitsFormat reports whether the fields are as Format requires.
func (m manifest) fitsFormat() bool {
	switch {
	case !m.fitsDestination(),
		len(m.Summaries) > 0 && (len(m.Bundles) > 0 || m.Destination != m.destination()),
		len(m.Summaries) == 0 && (m.Destination != "" || m.Declarant.Bought != nil || m.Declarant.NotOwned != nil):
		return false
	case m.Format == releasedFormat:
		hasSummaries := slices.ContainsFunc(m.Bundles, func(b listedBundle) bool { return b.Summaries != "" })
		return m.Release == "" && m.Files == nil && m.Summaries == nil && !hasSummaries && m.Key.IsZero()
	}
	lacksHash := func(file string) bool { return len(m.Files[file]) != 2*sha256.Size }
	party, err := ledger.ParsePartyID(m.Declarant.Party)
	return err == nil && party.String() == m.Declarant.Party &&
		len(m.Files) == len(documents) && !slices.ContainsFunc(documents, lacksHash)
}

func (m manifest) destination() string { return cmp.Or(string(m.Declarant.For), anyDestination) }

// fitsDestination reports whether the destination is known and rests on summaries, or is absent with all that needs one.
func (m manifest) fitsDestination() bool {
	own := m.Declarant
	if own.For != "" {
		return slices.Contains(Destinations, own.For) && len(m.Bundles) == 0
	}
	for _, item := range own.Items {
		if item != (OwnItem{Stock: item.Stock, Name: item.Name}) {
			return false
		}
	}
	return reflect.ValueOf(own.Shipment).IsZero()
}
