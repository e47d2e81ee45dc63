package main

import (
	"path/filepath"

	"github.com/custodyledger/custodyledger/node"
)

// configName is the name that the package and the manuals give a node's configuration.
const configName = "custodyd.yaml"

const movedAdvice = "No node answers. If the members have changed, ask at a node with " +
	"`custodyd status --all --config FILE`, or name one of today's nodes with --all --address ID=HOST:PORT."

// localMembers returns the proof of members of the node whose configuration is beside a genesis file
// or in the working folder; nil if there is none. The founders' addresses may all be out of use.
func localMembers(genesisPath string, genesis []byte) []byte {
	for _, path := range []string{filepath.Join(filepath.Dir(genesisPath), configName), configName} {
		if config, err := node.LoadConfig(path); err == nil {
			return config.MembersProof(genesis)
		}
	}
	return nil
}
