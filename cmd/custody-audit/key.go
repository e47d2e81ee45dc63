package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func (a *app) keyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "key FILE",
		Short: "Create the key that nodes let you in by, or show its public key",
		Long: `Create a key file under a passphrase, unless the file exists, and print its public key.
Send the public key to each association whose node you want to read.`,
		Args: arguments("FILE"),
		RunE: func(_ *cobra.Command, args []string) error {
			result := keyResult{File: args[0]}
			file, err := keyfile.Read(result.File)
			if errors.Is(err, fs.ErrNotExist) {
				result.Created = true
				file, err = a.createKey(result.File)
			}
			if err != nil {
				return err
			}
			result.PublicKey = ledger.KeyText(file.Public)
			return a.print(result)
		},
	}
	a.addPassphraseFlag(cmd)
	return cmd
}

func (a *app) createKey(path string) (*keyfile.File, error) {
	passphrase, err := keyfile.NewPassphrase(a.passphrasePath, keyfile.TerminalPrompt)
	if err != nil {
		return nil, err
	}
	private, err := sign.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	if err := keyfile.Create(path, keyfile.Key{Private: private}, passphrase, keyfile.Options{}); err != nil {
		return nil, err
	}
	return keyfile.Read(path)
}

type keyResult struct {
	File      string `json:"file"`
	Created   bool   `json:"created"`
	PublicKey string `json:"public_key"`
}

func (r keyResult) Text(w io.Writer) {
	if r.Created {
		fmt.Fprintf(w, "Created the key %s.\n", r.File)
	}
	fmt.Fprintf(w, "public key: %s\nAn association lets you in by listing this public key in its node's readers.yaml.\n", r.PublicKey)
}
