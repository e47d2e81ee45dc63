package main

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/readlist"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func readsCommand() *cobra.Command {
	var query readlist.Query
	var output string
	command := &cobra.Command{
		Use:   "reads",
		Short: "Show who read beyond their own trade at this node or follower",
		Long: `Shows the record of reads from the data folder, whether the node runs or not. A running
node may not have saved its last five seconds. Clerks use 'custody reads' instead.`,
		Example: "  custodyd reads --days 30 --config custodyd.yaml",
		Args:    cobra.NoArgs,
	}
	flags := command.Flags()
	flags.IntVar(&query.Days, "days", readlist.DaysDefault, "`number` of days with reads to show")
	flags.StringVar(&query.Until, "until", "", "last `day` to show, such as 2027-01-31")
	flags.StringVarP(&output, "output", "o", "table", "table or json")
	return withConfig(command, func(command *cobra.Command, config config.Config, _ []string) error {
		if err := checkOutput(output); err != nil {
			return err
		}
		list, err := readlist.Read(query, func(day string) (*custodyv1.ListReadsResponse, error) {
			return offline.SavedReads(config, day)
		})
		if err != nil {
			return err
		}
		list.NameAssociations(membersForNames(config))
		if output == "json" {
			return printJSON(command.OutOrStdout(), list)
		}
		list.Text(command.OutOrStdout())
		return nil
	})
}

// membersForNames returns no members if their files cannot be read. The record then shows associations by id.
func membersForNames(config config.Config) client.Members {
	_, genesis, err := identity.ReadGenesis(config.Genesis)
	if err != nil {
		return client.Members{}
	}
	members, _ := client.ReadMembers(genesis, datadir.MembersProof(config, genesis))
	return members
}
