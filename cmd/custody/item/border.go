package item

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/signing"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Border is 'custody border'.
func Border(a *cli.App) *cobra.Command {
	var from, to, certificate, hs string
	var on signing.BuildOn
	cmd := &cobra.Command{
		Use:   "border ITEM --from BW --to BE [--certificate EVENT]",
		Short: "Say that an item crosses a border; rough diamonds with their Kimberley certificate",
		RunE: func(cmd *cobra.Command, args []string) error {
			body := &custodyv1.BorderCross{From: from, To: to, HsCode: hs}
			if certificate != "" {
				event, err := ledger.ParseEventID(certificate)
				if err != nil {
					return err
				}
				body.Certificate = event[:]
			}
			return signing.Say(cmd.Context(), a, args[0], on, "Item %s crosses from "+from+" to "+to+".", func(ref *custodyv1.ItemRef) *custodyv1.Event {
				body.Item = ref
				return &custodyv1.Event{Body: &custodyv1.Event_BorderCross{BorderCross: body}}
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&from, "from", "", "country that it leaves")
	f.StringVar(&to, "to", "", "country that it enters")
	f.StringVar(&certificate, "certificate", "", "`event` id of the attestation of its Kimberley certificate")
	f.StringVar(&hs, "hs", "", "customs code of six digits")
	cli.Require(cmd, "from", "to")
	on.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}
