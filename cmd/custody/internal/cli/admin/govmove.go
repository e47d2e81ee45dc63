package admin

import (
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func moveCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "move --key GOVERNANCE_KEY [--peer-address HOST:PORT] [--client-address HOST:PORT] [--tls-key HASH]",
		Short: "Change the addresses or the TLS key of your node, at once and without a vote",
		Args:  cli.Arguments(),
	}
	peers := cmd.Flags().String("peer-address", "", "`host:port` where the other nodes reach it")
	clients := cmd.Flags().String("client-address", "", "`host:port` where clients reach it")
	tlsKey := cmd.Flags().BytesHex("tls-key", nil, "`hash` that 'custodyd init tls' printed; restart the node first")
	cmd.MarkFlagsOneRequired("peer-address", "client-address", "tls-key")
	return records(a, cmd, func(t *act, _ []string) error {
		node, err := t.NodeOf(t.own.ID)
		if err != nil {
			return err
		}
		body := node.Record().Endpoint
		proto.Merge(body, &custodyv1.NodeEndpoint{PeerAddress: *peers, ClientAddress: *clients, TlsKeySha256: *tlsKey})
		next, err := ledger.ParseEndpoint(body)
		if err != nil {
			return err
		}
		lines := office.Sentences{"From now on everybody knows node " + node.ID + " by:"}
		lines.AddEndpoint(next)
		if next.TLSKey != node.TLSKey {
			lines.Add("Its open invitations and read-only followers have to be made anew.")
		}
		if int(t.InForce.Quorum) == len(t.InForce.Nodes) {
			lines.Add("Attention: the ledger needs this node. A typing error here stops it.")
		}
		if err := t.agree(lines...); err != nil {
			return err
		}
		return t.recordWithProof("The node's addresses and TLS key are recorded.", body)
	})
}
