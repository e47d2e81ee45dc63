package main

import (
	"path/filepath"

	"github.com/custodyledger/custodyledger/node/host/config"
)

// configName is the name that the package and the manuals give a node's configuration.
const configName = "custodyd.yaml"

const movedAdvice = "No node answers. If the members have changed, ask at a node with " +
	"`custodyd status --all --config FILE`, or name one of today's nodes with --all --address ID=HOST:PORT."

// localConfig returns the configuration beside the genesis or in the working folder, or nil.
func localConfig(genesisPath string) *config.Config {
	for _, path := range []string{filepath.Join(filepath.Dir(genesisPath), configName), configName} {
		if config, err := config.Load(path); err == nil {
			return &config
		}
	}
	return nil
}
