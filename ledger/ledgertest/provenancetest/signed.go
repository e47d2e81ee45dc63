package provenancetest

import (
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// SignedByNodes returns every node's signature on a payload.
func (w *World) SignedByNodes(payloadType string, payload []byte) (signatures []bundle.Signature) {
	for n, node := range w.Genesis.Policy().Nodes {
		signature := w.ledger.Private(node.Statement)[0].Sign(sign.PAE(payloadType, payload))
		signatures = append(signatures, bundle.Signature{Node: uint8(n), Bytes: [64]byte(signature)})
	}
	return signatures
}
