package main

import (
	"crypto/rand"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

func joinCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "join",
		Short: "Make the data folder of a node that the members have voted in",
		Long: `Makes the data folder of a node that is not in the genesis, once the proposal that adds
it is adopted. When the node runs, it fetches and verifies the whole ledger, and votes
after that.`,
		Args: cobra.NoArgs,
	}
	return withConfig(command, func(command *cobra.Command, config config.Config, _ []string) error {
		server, err := offline.Rejoin(config, false, rand.Reader)
		if err == nil {
			fmt.Fprintf(command.OutOrStdout(), "data folder %s is made for server %s; now start the node with `custodyd run`\n", config.DataDir, server)
		}
		return err
	})
}

func initTLSCommand() *cobra.Command {
	var dir string
	command := &cobra.Command{
		Use:   "tls",
		Short: "Make a further TLS key for a change of keys",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			key, err := identity.AddTLSKey(dir, rand.Reader)
			if err == nil {
				fmt.Fprintf(command.OutOrStdout(), "tls_key_sha256 %x\nNext, run: custody gov move --tls-key %[1]x\n", key)
			}
			return err
		},
	}
	command.Flags().StringVar(&dir, "dir", "identity", "identity folder")
	return command
}
