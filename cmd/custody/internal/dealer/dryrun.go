package dealer

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// errDryRun is returned by whatever would sign or send while Config.DryRun is set.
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
		if err := s.checkUnlocked(ctx, group); err != nil {
			return err
		}
		if err := s.Rehearse(ctx, group); err != nil {
			return err
		}
	}
	return nil
}

// Rehearse returns the refusal that the ledger can be expected to give for a group of plans. It needs no key.
func (s *Service) Rehearse(ctx context.Context, group []*Plan) error {
	if err := s.checkCurrent(ctx, group); err != nil {
		return err
	}
	if err := checkEvents(s, group); err != nil {
		return s.explainFailure(ctx, group, err)
	}
	if err := predict(ctx, s, eventPlans(group)); err != nil {
		return s.explainFailure(ctx, group, err)
	}
	return nil
}

// checkEvents builds the events under a throwaway key, which belongs to no party, and applies the rules that need no state.
func checkEvents(s *Service, plans []*Plan) error {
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
	by := Signer{Author: author, Key: key, Secret: make([]byte, keyfile.ReferenceSecretBytes)}
	r, err := s.signEvents(by, plans, "")
	if err != nil {
		return err
	}
	for i, e := range r.Events {
		if refused, ok := errors.AsType[*client.Refused](client.CheckEvent(e.Event, s.Now())); ok {
			refused.Event = i
			return refused
		}
	}
	return nil
}
