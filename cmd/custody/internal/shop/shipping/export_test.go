package shipping

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

func (s *Shipments) ManifestOf(shipment string) (*manifest, error) {
	return s.manifestOf(shipment)
}

const FieldDescription = fieldDescription

var ItemsOf = itemsOf

type KeepNotice = keepNotice

type LetterBody = letterBody

func (b letterBody) Encode() []byte {
	return b.encode()
}

type Manifest = manifest

func (m *manifest) Verified(offers []*book.Offer, rows map[ledger.ItemID]*book.Row) (*manifest, error) {
	return m.verified(offers, rows)
}

type ManifestFile = manifestFile

type ManifestOpening = manifestOpening

var ParseLetter = parseLetter

var TotalWeight = totalWeight
