package keyfile

import (
	"bytes"
	"errors"

	"filippo.io/age"
)

// Recipient returns the age recipient for a result of Passphrase or NewPassphrase.
// The encoding of a passphrase file is not part of the passphrase.
func Recipient(passphrase []byte) (*age.ScryptRecipient, error) {
	return age.NewScryptRecipient(string(asTyped(passphrase)))
}

// Identity returns the age identity that matches Recipient. It also opens the files of
// earlier releases, which took a byte order mark for a part of the passphrase.
func Identity(passphrase []byte) (age.Identity, error) {
	if len(passphrase) == 0 {
		return nil, errors.New("the passphrase is empty")
	}
	return identity(passphrase), nil
}

type identity []byte

func (i identity) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	if hasByteOrderMark(i) {
		if key, err := unwrap(asTyped(i), stanzas); err == nil {
			return key, nil
		}
	}
	return unwrap(i, stanzas)
}

func unwrap(passphrase []byte, stanzas []*age.Stanza) ([]byte, error) {
	scrypt, err := age.NewScryptIdentity(string(passphrase))
	if err != nil {
		return nil, err
	}
	scrypt.SetMaxWorkFactor(workFactorMax)
	return scrypt.Unwrap(stanzas)
}

// asTyped decodes a passphrase that begins with a byte order mark.
func asTyped(passphrase []byte) []byte {
	if !hasByteOrderMark(passphrase) {
		return passphrase
	}
	return bytes.TrimSuffix(DecodeText(passphrase), []byte("\n"))
}
