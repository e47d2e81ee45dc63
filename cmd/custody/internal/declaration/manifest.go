package declaration

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
)

const (
	manifestFile   = "manifest.json"
	manifestFormat = "custody-declaration-proof/v2"
	releasedFormat = "custody-declaration-proof/v1" // has neither Release nor Files

	releaseBytesMax = 100
	// renderingBytesMax bounds what Release and Files add to a manifest.
	renderingBytesMax = 1024
)

// manifest has the hash of every other member of the archive and file of the folder.
type manifest struct {
	Format    string            `json:"format"`
	Declarant Declarant         `json:"own_word"`
	Bundles   []listedBundle    `json:"bundles"`
	Release   string            `json:"release,omitempty"` // that wrote the documents
	Files     map[string]string `json:"files,omitempty"`   // the hash of each of documents
}

type listedBundle struct {
	SHA256 string   `json:"sha256"`
	Lists  string   `json:"advisories_sha256,omitempty"`
	Items  []string `json:"items"` // the subjects that are declared
}

// inputs returns the manifest in releasedFormat. Its hash is the fingerprint, which the documents print, and which
// stays when another release writes them again.
func (m manifest) inputs() ([]byte, error) {
	return json.Marshal(manifest{Format: releasedFormat, Declarant: m.Declarant, Bundles: m.Bundles})
}

// fitsFormat reports whether Release and Files are as Format requires.
func (m manifest) fitsFormat() bool {
	if m.Format == releasedFormat {
		return m.Release == "" && m.Files == nil
	}
	lacksHash := func(file string) bool { return len(m.Files[file]) != 2*sha256.Size }
	return m.Release != "" && len(m.Release) <= releaseBytesMax &&
		len(m.Files) == len(documents) && !slices.ContainsFunc(documents, lacksHash)
}
