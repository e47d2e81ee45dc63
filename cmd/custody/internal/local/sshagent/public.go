package sshagent

import (
	"bytes"
	"errors"
	"slices"

	"golang.org/x/crypto/ssh"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// ErrNotOpenSSH is the error for content that has no OpenSSH key.
var ErrNotOpenSSH = errors.New("this is not an OpenSSH key")

// wireKey is an Ed25519 public key as SSH encodes it (RFC 8709).
type wireKey struct {
	Type  string
	Point []byte
}

// ParsePublicKey reads an OpenSSH public key file, which must have exactly one key, of plain Ed25519.
// Its error is ErrNotOpenSSH, or has the code Unusable.
func ParsePublicKey(content []byte) (sign.PublicKey, error) {
	if bytes.Contains(content, []byte("-----BEGIN OPENSSH PRIVATE KEY-----")) {
		return unusable("this is the private half of an SSH key; give that to the SSH agent, and name its public file, which ends in .pub")
	}
	key, _, _, rest, err := ssh.ParseAuthorizedKey(content)
	if err != nil {
		return sign.PublicKey{}, ErrNotOpenSSH
	}
	if _, _, _, _, err := ssh.ParseAuthorizedKey(rest); err == nil {
		return unusable("this file has several SSH keys; keep only the line of the governance key")
	}
	switch key.Type() {
	case ssh.KeyAlgoED25519:
	case ssh.KeyAlgoSKED25519, ssh.KeyAlgoSKECDSA256:
		return unusable("this is a FIDO key, whose signatures the ledger cannot check; use a key of the type ssh-ed25519")
	default:
		return unusable("this key has the type %s; use a key of the type ssh-ed25519", key.Type())
	}
	var wire wireKey
	if err := ssh.Unmarshal(key.Marshal(), &wire); err != nil {
		return sign.PublicKey{}, ErrNotOpenSSH
	}
	public, err := sign.ParsePublicKey(slices.Concat([]byte{byte(sign.Ed25519)}, wire.Point))
	if err == nil {
		err = public.CheckRegistrable()
	}
	if err != nil {
		return unusable("the ledger cannot use this key (%v); make another one", err)
	}
	return public, nil
}

func unusable(format string, args ...any) (sign.PublicKey, error) {
	return sign.PublicKey{}, fault.New(Unusable, "", format, args...)
}
