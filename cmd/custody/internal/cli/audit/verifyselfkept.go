package audit

import (
	"context"
	"io"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// selfKeptVerdict returns what a file of a self-kept ledger proves, and what it does not.
func selfKeptVerdict() (proves, notShown []string) {
	return []string{"The checked files are whole, and agree with each other."}, []string{
		"That the goods, origins or dates are true. " + selfkept.Notice,
		"Who made it: anybody can make such files, under any name. Ask the shop for the fingerprint, and compare it.",
		"That nothing was left out or written again later.",
		"That the goods are not stolen, recalled or sold to somebody else.",
	}
}

// firstProof returns the first bundle of the archive, unverified, or nil.
func (files *declarationFiles) firstProof() (first []byte) {
	_, _ = files.verifyProof(context.Background(), anchor.Trust{}, nil, func(file []byte) (*bundle.Report, error) { // the real check reports damage
		first = file
		return nil, io.EOF
	})
	return first
}
