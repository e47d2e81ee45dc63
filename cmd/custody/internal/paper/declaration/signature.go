package declaration

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

const (
	signatureFile   = "manifest.sig"
	endorsementFile = "manifest.endorsement"
	// manifestType is the DSSE payload type under which the declarant signs.
	manifestType = "application/vnd.custody.declaration-manifest.v1+json"
)

// Signature says who signed a manifest, on the word of a quorum.
type Signature struct {
	Party string `json:"party"`
	Key   string `json:"key"`
	// The key was the party's, and the relations held, at this size and day of the ledger.
	Size      uint64            `json:"size"`
	Day       string            `json:"day"`
	Relations map[string]string `json:"relations"` // codes of signed.Relation, by item

	manifest, signature, endorsement []byte
	json                             []byte // as it was signed, if this release words it differently
}

// RelationError reports goods that the associations do not tie to the declarant.
type RelationError struct {
	Unrelated []ledger.ItemID
	Outdated  []ledger.ItemID // they have changed since their summary, or their owner is not as declared
}

func (e *RelationError) Error() string {
	if len(e.Unrelated) > 0 {
		return fmt.Sprintf("the declarant did not own item %s, does not hold it and is not offered it", e.Unrelated[0])
	}
	return fmt.Sprintf("item %s or its owner was no longer as declared when the declaration was signed", e.Outdated[0])
}

// Endorser has a quorum endorse a manifest, and verifies the result. See client.Client.Endorse.
type Endorser func(signed.Declarant, []signed.Subject) ([]byte, *signed.Endorsement, error)

// ErrUnsummarized reports a declaration that no quorum can endorse.
var ErrUnsummarized = errors.New("the associations signed no summary of some of the goods")

// Sign returns a signed copy of a proof. It has another fingerprint.
func (p *Proof) Sign(key sign.PrivateKey, endorse Endorser) (*Proof, error) {
	m := p.manifest
	m.Key = key.Public()
	inputs, err := m.inputs()
	if err != nil {
		return nil, err
	}
	p = newProof(new(*p.Declaration), m, inputs, p.batches)
	manifest, err := p.outputManifest()
	if err != nil {
		return nil, err
	}
	return p.withSignature(manifest, key.Sign(sign.PAE(manifestType, manifest)), endorse)
}

func (a *archive) verifySignature(p *Proof, verify bundleVerifier) (*Proof, error) {
	signature, err := a.read(signatureFile, 1<<10)
	if err != nil {
		return nil, err
	}
	file, err := a.read(endorsementFile, signed.FileBytesMax)
	if err != nil {
		return nil, err
	}
	return p.withSignature(a.manifestBytes, signature, func(d signed.Declarant, goods []signed.Subject) ([]byte, *signed.Endorsement, error) {
		e, err := signed.VerifyEndorsementWith(file, verify, d, goods)
		return file, e, inMember(endorsementFile, err)
	})
}

// withSignature checks the signature, the endorsement and its relations, and sets p.Signature.
func (p *Proof) withSignature(manifest, signature []byte, endorse Endorser) (*Proof, error) {
	key := p.manifest.Key
	var items []*Item
	var heads []Head
	var summaries []*signed.Summary
	for _, b := range p.batches {
		items = append(items, b.items...)
		summaries, heads = append(summaries, b.signed...), append(heads, b.heads...)
	}
	if slices.Contains(summaries, nil) {
		return nil, ErrUnsummarized
	}
	if err := sign.Verify(key, sign.PAE(manifestType, manifest), signature); err != nil {
		return nil, fmt.Errorf("%s is not the declarant's signature of %s: %w", signatureFile, manifestFile, err)
	}
	party, err := ledger.ParsePartyID(p.Declarant.Party)
	if err != nil {
		return nil, err
	}
	goods := make([]signed.Subject, len(summaries))
	for i, s := range summaries {
		goods[i] = s.Subject
	}
	file, e, err := endorse(signed.Declarant{Party: party, Key: key.ID(), Manifest: sha256.Sum256(manifest)}, goods)
	if err != nil {
		return nil, err
	}
	p.Signature = &Signature{
		Party: party.String(), Key: ledger.KeyIDText(key.ID()), Size: e.Size, Day: dayOf(max(e.At, signedAt(e.Members))),
		Relations: map[string]string{}, manifest: manifest, signature: signature, endorsement: file,
	}
	var refused RelationError
	for i, s := range summaries {
		relation := e.Relations[i]
		p.Signature.Relations[s.Item.String()] = relation.String()
		switch {
		case s.Ledger != e.Ledger || s.Size > e.Size:
			return nil, fmt.Errorf("%w: it is of another ledger, or older than a summary", signed.ErrEndorsement)
		case relation == signed.Unrelated:
			refused.Unrelated = append(refused.Unrelated, s.Item)
		case !p.allowsRelation(relation, s),
			items[i].Mass.Micrograms != heads[i].Matter.Mass, items[i].Count != heads[i].Matter.Count: // a bundle may end early
			refused.Outdated = append(refused.Outdated, s.Item)
		}
	}
	if len(refused.Unrelated)+len(refused.Outdated) > 0 {
		return nil, &refused
	}
	return p, nil
}

// allowsRelation reports whether the declarant's word fits its relation to the goods of a summary.
func (p *Proof) allowsRelation(relation signed.Relation, s *signed.Summary) bool {
	own := p.manifest.Declarant
	if relation == signed.Outdated { // this relation does not tell an owner from a holder
		return own.AsShipped && s.Version >= signed.Version4
	}
	return p.Bundles() > 0 || (relation != signed.Owner) == own.NotOwned[s.Item.String()]
}

// IsOutdated reports whether the associations state that an item has changed since its summary.
func (s *Signature) IsOutdated(item string) bool {
	return s.Relations[item] == signed.Outdated.String()
}

// GoodsChanged reports whether the associations or the declarant say that the declarant has changed some of the goods
// since their summaries. A verifier then begins with [ChangedNotice].
func (p *Proof) GoodsChanged() bool {
	isOutdated := func(item *Item) bool { return p.Signature.IsOutdated(item.ID) }
	return p.Declarant.Outdated || p.Signature != nil && slices.ContainsFunc(p.Items, isOutdated)
}

// RelationsText says what the declarant was to the goods, such as "owned 3 items and was offered 1 item".
func (s *Signature) RelationsText() string {
	counts := map[string]int{}
	for _, relation := range s.Relations {
		counts[relation]++
	}
	var clauses []string
	for relation, clause := range [...]string{
		signed.Owner: "owned %s", signed.Holder: "held %s of other owners", signed.Offered: "was offered %s",
		signed.Seller: "had passed %s to an owner outside the ledger", signed.FormerOwner: "had formerly owned %s",
		signed.Outdated: "owned or held %s that had changed since the shipment",
	} {
		if n := counts[signed.Relation(relation).String()]; n > 0 {
			clauses = append(clauses, fmt.Sprintf(clause, telling.Count(n, "item")))
		}
	}
	return telling.List(clauses, "and")
}
