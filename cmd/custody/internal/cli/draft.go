package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// drafted is an event that waits in a file for the signatures of others.
type drafted struct {
	File    string   `json:"file"`
	Event   string   `json:"event"`
	Missing []string `json:"missing"` // key ids
}

func (r *drafted) Text(w io.Writer) {
	fmt.Fprintf(w, "The event is signed and waits in %s.\n  event  %s\n", r.File, r.Event)
	for _, id := range r.Missing {
		fmt.Fprintf(w, "  needs  key %s\n", id)
	}
	fmt.Fprintln(w, "Whoever signs last sends it: 'custody countersign FILE'.")
}

// Countersigners finds a key of each party that can sign with the scopes: the one
// of the caller's choice, else its first one that is no recovery key.
func Countersigners(ctx context.Context, c *client.Client, scopes ledger.Scopes, chosen []string, parties ...ledger.PartyID) ([]sign.PublicKey, error) {
	var keys []sign.PublicKey
	for _, party := range parties {
		response, err := c.GetParty(ctx, party, client.Linearizable)
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(response.Party.Keys, func(k *custodyv1.KeyView) bool {
			named := slices.Contains(chosen, ledger.KeyIDText(sign.KeyID(k.KeyId)))
			return named || len(chosen) == 0 && !k.Recovery && ledger.Scopes(k.Scopes).Has(scopes)
		})
		if at < 0 {
			return nil, fmt.Errorf("party %s has no key to countersign with: expected one that may %s; name one with --with", party, scopes)
		}
		key, err := sign.ParsePublicKey(response.Party.Keys[at].Key)
		if err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// Countersigned drafts an event that other parties sign too, and writes it to a
// file for them.
func Countersigned(a *App, s *account.Session, two Countersigning, event proto.Message, scopes ledger.Scopes, parties ...ledger.PartyID) error {
	if two.Draft == "" {
		return errors.New("others have to sign this event: say --draft FILE, where it waits for them")
	}
	keys, err := Countersigners(a.Context(), s.Client, scopes, two.With, parties...)
	if err != nil {
		return err
	}
	d, err := s.Author.Draft(ledger.EventOf(event), nil, keys...)
	if err != nil {
		return err
	}
	if err := WriteDraft(two.Draft, d); err != nil {
		return err
	}
	return a.Print(NewDrafted(two.Draft, d))
}

// NewDrafted says in which file a draft waits, and for which keys.
func NewDrafted(path string, d *ledger.Draft) Result {
	r := &drafted{File: path, Event: ledger.SignedEvent{Event: d.Event}.ID().String()}
	for _, key := range d.Missing() {
		r.Missing = append(r.Missing, ledger.KeyIDText(key.ID()))
	}
	return r
}

// DraftFlags adds --draft and --with.
func DraftFlags(cmd *cobra.Command, path *string, with *[]string) {
	cmd.Flags().StringVar(path, "draft", "", "`file` in which the event waits for the other signatures")
	cmd.Flags().StringSliceVar(with, "with", nil, "`key` ids to be countersigned with; default: the first fitting key of each party")
}
