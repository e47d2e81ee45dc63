package admin

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func requestCommand(a *cli.App) *cobra.Command {
	var scopes string
	request := enroll.FileJoinRequest{Role: custodyv1.Role_ROLE_DEALER}
	cmd := &cobra.Command{
		Use:   "request FILE --name NAME --country BE --association NAME --key FILE",
		Short: "Make your keys and the request by which an association admits you",
		Long: `Make your first signing key (--key, an encrypted file) and your recovery key
(printed once, for paper), and write the request that an association of the
ledger admits you by. The ledger gets only a salted hash of your legal name; the
association that you send the request to reads it.

A key file that already exists and names no other party is used as it is.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if parsed, ok := ledger.ParseScopes(scopes); ok {
				request.Scopes = parsed
			}
			request.File = args[0]
			return requestAdmission(a, request)
		},
	}
	f := cmd.Flags()
	f.StringVar(&request.Name, "name", "", "your legal name, as in the trade register")
	f.StringVar(&request.Country, "country", "", "where you are registered, ISO 3166-1 `code` such as BE")
	f.StringVar(&request.Association, "association", "", "the association that admits you: its name or party id")
	f.StringVar(&scopes, "scopes", "all", "what the first key may do; must include administer")
	f.DurationVar(&request.ValidFor, "valid-for", 30*24*time.Hour, "how long the association has for its answer")
	cli.Choice(cmd, &request.Role, "role", "what you do in the trade")
	cli.Require(cmd, "name", "country", "association")
	cli.WorkFactorFlag(cmd, &request.Key.WorkFactor)
	return cmd
}

func requestAdmission(a *cli.App, request enroll.FileJoinRequest) error {
	result, err := enroll.JoinByFile(a.Context(), &a.Account, request)
	if err != nil {
		return err
	}
	r := result.Request
	return a.Print(&requested{
		Request: request.File, Party: r.Party.String(), KeyFile: a.KeyPath, KeyID: ledger.KeyIDText(r.First.ID()),
		RecoveryKey: result.Sheet.Key, RecoveryID: ledger.KeyIDText(r.Recovery.ID()),
		Association: result.Sheet.Association, NotAfter: r.NotAfter, Words: enroll.PartyWords(r.Party), sheet: result.Sheet,
	})
}

// requested is what a new dealer has to keep and to send.
type requested struct {
	Request     string `json:"request"`
	Party       string `json:"party"`
	KeyFile     string `json:"key_file"`
	KeyID       string `json:"key_id"`
	RecoveryKey string `json:"recovery_key"` // on paper; shown this once
	RecoveryID  string `json:"recovery_key_id"`
	Association string `json:"association"`
	NotAfter    uint64 `json:"not_after_ms"`
	Words       string `json:"party_words"`
	sheet       enroll.RecoverySheet
}

func (r *requested) Text(w io.Writer) {
	fmt.Fprintf(w, `Write this recovery key on paper now. It is shown this once and stored nowhere:

    %s

It gives your party back to you when every other key is lost or stolen. Copy these lines too,
down to the nodes: 'custody recover' asks for them.

  party id       %s
%s  first key      %s in %s
  recovery key   %s
  request        %s

Send the file %s to %s. It holds your legal name and
no secret; it can be admitted until %s.
Read these words to it by telephone; they stand for your party id:

    %s
`, r.RecoveryKey, r.Party, ledgerLines(r.sheet), r.KeyID, r.KeyFile, r.RecoveryID, r.Request, r.Request, r.Association, telling.Moment(r.NotAfter), r.Words)
}
