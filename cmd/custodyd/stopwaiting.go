package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

func stopWaitingCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "stop-waiting PEER",
		Short: "End the wait of a node for one peer",
		Long: `A starting node waits until its peers have answered, unless it has tickets from those that
run. A running node with tickets waits for their holders before it cosigns. This command
ends either wait for one peer, such as a node that is down or a founder who is late. It
changes no configuration, so a later start may wait again.

Use it only if nobody has put the node's disk, data folder or machine back from an image,
snapshot or copy since the node last served clients. Otherwise the node may sign a second
history, in which goods can be sold twice. A node that has never run is safe. If the peer
holds this node's ticket, put no image back until the node has reached that peer again.
On a terminal, the command asks.`,
		Example: "  custodyd stop-waiting n3 --config custodyd.yaml",
		Args:    cobra.ExactArgs(1),
	}
	return withConfig(command, func(command *cobra.Command, config config.Config, args []string) error {
		if ask := terminalAsker(command); ask != nil {
			answer, err := ask("Are you sure that nobody has put this node's disk, data folder or machine back from an image or copy since it last served clients? (yes/no)")
			if err != nil {
				return err
			}
			if answer != "yes" && answer != "y" {
				return errors.New("the node keeps waiting, because it might otherwise sign a second history; call the association of " + args[0])
			}
		}
		waitsFor, err := offline.StopWaiting(command.Context(), config, args[0])
		if err != nil {
			return err
		}
		next := "It goes on now."
		if len(waitsFor) > 0 {
			next = "It still waits for " + strings.Join(waitsFor, ", ") + "."
		}
		_, err = fmt.Fprintf(command.OutOrStdout(), "The node no longer waits for %s. %s\n", args[0], next)
		return err
	})
}
