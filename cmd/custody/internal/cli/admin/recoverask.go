package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const sheetBytesMax = 64 << 10

// readSheet takes the sheet from a file or from standard input, and asks for what is missing.
func (r *recovery) readSheet(args []string) (err error) {
	var text []byte
	if len(args) == 1 {
		text, err = keyfile.ReadLimited(args[0], sheetBytesMax)
	} else if !r.Interactive() {
		text, err = io.ReadAll(io.LimitReader(r.In, sheetBytesMax))
	}
	if err != nil {
		return err
	}
	r.sheet = readSheet(string(text))
	err = r.field("recovery key", r.sheet.Key, "", func(typed string) (err error) {
		r.key, err = enroll.DecodePaperKey(typed)
		return err
	})
	if err != nil {
		return err
	}
	known := ""
	if old, err := keyfile.Read(r.KeyPath); err == nil && old.Party != (ledger.PartyID{}) {
		known = old.Party.String()
	}
	return r.field("party id", cmp.Or(r.PartyText, r.sheet.Party), known, func(typed string) (err error) {
		r.party, err = ledger.ParsePartyID(words.Unspaced(typed))
		return err
	})
}

// field has one line of the sheet read, and asks a person until it is right.
func (r *recovery) field(name, found, otherwise string, read func(string) error) (err error) {
	if !r.Interactive() {
		if found = cmp.Or(found, otherwise); found == "" {
			return fmt.Errorf("the sheet's %s is missing; name a file with all of the sheet, or run this on a terminal. With an old sheet, add --party and --genesis from your association", name)
		}
		return onSheet(name, read(found))
	}
	for {
		if found != "" {
			if err = onSheet(name, read(found)); err == nil {
				return nil
			}
			r.Warn(err)
		}
		if found, err = r.Ask("From the sheet, the "+name, otherwise); err != nil {
			return err
		}
	}
}

func onSheet(name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w; compare it with the sheet", name, err)
}

// findLedger takes this computer's genesis if it is the sheet's, else a node's.
func (r *recovery) findLedger(ctx context.Context) (err error) {
	fingerprint, _ := tidyFingerprint(r.sheet.Fingerprint)
	if r.genesis, _, err = r.Genesis(); err == nil && (fingerprint == "" || fingerprint == ledger.GenesisID(r.genesis).Fingerprint()) {
		return nil
	}
	r.GenesisPath = ""
	err = r.field("fingerprint", r.sheet.Fingerprint, "", func(typed string) (err error) {
		fingerprint, err = tidyFingerprint(typed)
		return err
	})
	if err != nil {
		return err
	}
	err = r.field("address of a node", cmp.Or(strings.Join(r.Nodes, " "), strings.Join(r.sheet.Nodes, " ")), "", func(typed string) (err error) {
		r.sheet.Nodes = nil
		for _, address := range strings.Fields(typed) {
			r.sheet.Nodes = append(r.sheet.Nodes, address[strings.Index(address, "=")+1:])
		}
		if r.genesis, err = client.FetchGenesis(ctx, fingerprint, r.sheet.Nodes); err != nil {
			return &cli.ExitError{Code: cli.ExitUnreachable, Err: errors.New(err.Error()), Hint: "If the sheet is copied right, ask your association for its node's address, and add it with --node."}
		}
		return nil
	})
	if err == nil && r.sheet.Business == "" && r.Interactive() {
		r.sheet.Business, err = r.Ask("The name of your business", "")
	}
	return err
}
