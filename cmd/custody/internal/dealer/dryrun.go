package dealer

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

var errDryRun = errors.New("a dry run signs and sends nothing")

// rehearse makes the checks of a commit that need no key.
func (op Operation) rehearse(ctx context.Context, s *Service, b *Batch) error {
	if len(b.Plans) == 0 {
		return s.Mail.CheckWrite()
	}
	for _, group := range op.groups(b) {
		if err := checkPlans(group); err != nil {
			return err
		}
		if err := cmp.Or(s.checkUnlocked(ctx, group), s.checkCurrent(ctx, group), checkEncoding(s, group)); err != nil {
			return err
		}
	}
	return nil
}

// checkEncoding builds the events under a throwaway key, which belongs to no party, and decodes them as a node would.
func checkEncoding(s *Service, plans []*Plan) error {
	if slices.ContainsFunc(eventPlans(plans), func(p *Plan) bool { return p.received != nil }) {
		return nil // decoded when it was read
	}
	key, err := sign.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	author, err := client.NewAuthor(client.AuthorConfig{
		Ledger: s.Client.LedgerID(), Party: s.Book.Party, Key: key, Now: s.Now, Random: rand.Reader,
	})
	if err != nil {
		return err
	}
	r, err := s.sign(Signer{author, key, make([]byte, keyfile.ReferenceSecretBytes)}, Operation{}, plans)
	if err != nil {
		return err
	}
	for i, e := range r.Events {
		if _, bad := ledger.DecodeEvent(ledger.RulesVersionNewest, e.Event); bad != nil {
			return &client.Refused{Reason: bad.Reason, Field: bad.Field, Message: bad.Message, Event: i}
		}
	}
	return nil
}
