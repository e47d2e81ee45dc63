package enroll

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
)

// This file defines the link by which an association invites a dealer.
//
//	custody-join:<digits>
//
// The digits are Crockford's base 32, in small letters, of
//
//	version              1 byte, 1
//	length of addresses  1 byte
//	ledger id            32 bytes
//	TLS key              32 bytes: SHA-256 of the node's SubjectPublicKeyInfo
//	governance key       33 bytes, wire form: the one that will sign the admission
//	code                 16 bytes, random, for one request
//	addresses            host:port of the node, commas between
//	check                4 bytes of SHA-256("custody/invitation-link/v1\n" || all before)
//
// The length and the check are for links that an e-mail program has cut or broken: ReadInvitation
// finds one in any text and passes over line breaks, quotation marks and what follows.
//
// Whoever has the link can ask to be admitted in the dealer's place. It gives no more than
// that, because a clerk compares words with the dealer before signing.

const (
	marker         = "custody-join"
	linkVersion    = 1
	linkCheckBytes = 4
	keyBytes       = 33
	linkHeadBytes  = 2 + len(ledger.LedgerID{}) + sha256.Size + keyBytes + client.InvitationCodeBytes
)

// Errors of ReadInvitation.
var (
	ErrNoInvitation      = errors.New("there is no invitation in it, which begins with " + marker + ": and has more than 200 characters")
	ErrDamagedInvitation = errors.New("the invitation was damaged on its way")
)

var linkAlphabet = base32.NewEncoding("0123456789abcdefghjkmnpqrstvwxyz").WithPadding(base32.NoPadding)

// Invitation is what a link says.
type Invitation struct {
	Ledger     ledger.LedgerID
	TLSKey     [sha256.Size]byte
	Governance sign.PublicKey
	Code       [client.InvitationCodeBytes]byte
	Addresses  []string
}

// Link writes the link. It fails if the addresses are none or too long.
func (i *Invitation) Link() (string, error) {
	addresses := strings.Join(i.Addresses, ",")
	if err := checkAddresses(addresses); err != nil {
		return "", err
	}
	b := []byte{linkVersion, byte(len(addresses))}
	b = append(b, i.Ledger[:]...)
	b = append(b, i.TLSKey[:]...)
	b = append(b, i.Governance.Bytes()...)
	b = append(b, i.Code[:]...)
	b = append(b, addresses...)
	return marker + ":" + linkAlphabet.EncodeToString(append(b, linkCheck(b)...)), nil
}

func checkAddresses(text string) error {
	if len(text) > 255 {
		return fmt.Errorf("the addresses take %d bytes, at most 255", len(text))
	}
	for address := range strings.SplitSeq(text, ",") {
		if host, port, err := net.SplitHostPort(address); err != nil || host == "" || port == "" || strings.ContainsAny(address, "/ ") {
			return fmt.Errorf("%.100q is not host:port", address)
		}
	}
	return nil
}

func linkCheck(b []byte) []byte {
	h := sha256.New()
	h.Write([]byte("custody/invitation-link/v1\n"))
	h.Write(b)
	return h.Sum(nil)[:linkCheckBytes]
}

// ReadInvitation finds the first whole link in a text, such as an e-mail. The error wraps ErrNoInvitation or
// ErrDamagedInvitation.
func ReadInvitation(text string) (*Invitation, error) {
	lower := strings.ToLower(parse.EmailText([]byte(text)))
	first := ErrNoInvitation
	for {
		_, rest, found := strings.Cut(lower, marker)
		if !found {
			return nil, first
		}
		i, err := readLink(rest)
		if err == nil {
			return i, nil
		}
		if first == ErrNoInvitation {
			first = err
		}
		lower = rest
	}
}

// readLink reads the digits after the marker.
func readLink(text string) (*Invitation, error) {
	text = strings.TrimPrefix(strings.TrimPrefix(text, "%3a"), ":")
	head, enough := linkDigits(text, linkAlphabet.EncodedLen(5))
	if !enough {
		return nil, fmt.Errorf("%w: the link ends after %q; copy all of it", ErrDamagedInvitation, marker+":")
	}
	if head[0] != linkVersion {
		return nil, fmt.Errorf("%w, or it is for a newer version of this program; copy it again, from %s: to its end", ErrDamagedInvitation, marker)
	}
	size := linkHeadBytes + int(head[1]) + linkCheckBytes
	b, enough := linkDigits(text, linkAlphabet.EncodedLen(size))
	if !enough {
		return nil, fmt.Errorf("%w: its end is missing; copy the whole link, in quotes if it has several lines, or save the e-mail and name the file", ErrDamagedInvitation)
	}
	content := b[:size-linkCheckBytes]
	if !bytes.Equal(linkCheck(content), b[size-linkCheckBytes:]) {
		return nil, fmt.Errorf("%w: some of it is missing or changed; copy the whole link again, or save the e-mail and name the file", ErrDamagedInvitation)
	}
	return decodeLink(content)
}

// linkDigits decodes the first count digits of a text and passes over everything else in it.
func linkDigits(text string, count int) (decoded []byte, enough bool) {
	found := make([]byte, 0, count)
	for at := 0; at < len(text) && len(found) < count; at++ {
		if c := text[at]; c >= '0' && c <= '9' || c >= 'a' && c <= 'z' && !strings.ContainsRune("ilou", rune(c)) {
			found = append(found, c)
		}
	}
	if len(found) < count {
		return nil, false
	}
	decoded, err := linkAlphabet.DecodeString(string(found))
	return decoded, err == nil
}

func decodeLink(b []byte) (*Invitation, error) {
	i := &Invitation{}
	rest := b[2:]
	rest = rest[copy(i.Ledger[:], rest):]
	rest = rest[copy(i.TLSKey[:], rest):]
	key, err := sign.ParsePublicKey(rest[:keyBytes])
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrDamagedInvitation, err)
	}
	i.Governance, rest = key, rest[keyBytes:]
	addresses := string(rest[copy(i.Code[:], rest):])
	if err := checkAddresses(addresses); err != nil {
		return nil, fmt.Errorf("%w: %v", ErrDamagedInvitation, err)
	}
	i.Addresses = strings.Split(addresses, ",")
	return i, nil
}
