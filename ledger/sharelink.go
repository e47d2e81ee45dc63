package ledger

import (
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

const (
	// ShareLinkPath stands between a web server's address and the token of a share link. It is
	// in capitals, like the token, because a QR code stores those in fewer dots.
	ShareLinkPath = "/C/"
	// ShareLinkNameBytesMax bounds each of the two names in a share link.
	ShareLinkNameBytesMax = 64

	shareLinkVersion = 1
)

var shareLinkEncoding = base32.NewEncoding(crockford).WithPadding(base32.NoPadding)

// ShareLink lets whoever has it see an item as the party of Key sees it. SPEC.md section 17
// has its bytes.
type ShareLink struct {
	Item    ItemID
	Expires uint32 // unix seconds
	// Shop and Piece are what the signer calls itself and the item; each may be empty.
	Shop, Piece string

	Key       sign.PublicKey
	Signature sign.Signature
}

// Sign gives the token of the link, signed for a ledger. It sets Key and Signature.
func (l *ShareLink) Sign(id LedgerID, key sign.PrivateKey) (string, error) {
	if err := l.checkNames(); err != nil {
		return "", err
	}
	l.Key = key.Public()
	l.Signature = key.Sign(l.signingBytes(id))
	return l.token(), l.Verify(id) // a key in an agent can fail to sign
}

// ParseShareLink reads a token. It checks the form only.
func ParseShareLink(token string) (ShareLink, error) {
	malformed := errors.New("not a share link, or one that was cut short")
	token = strings.ToUpper(token)
	b, err := shareLinkEncoding.DecodeString(token)
	r := reader{b: b}
	if err != nil || r.uint8() != shareLinkVersion {
		return ShareLink{}, malformed
	}
	var l ShareLink
	copy(l.Item[:], r.take(len(l.Item)))
	l.Key, err = sign.ParsePublicKey(append([]byte{byte(sign.Ed25519)}, r.take(32)...))
	l.Expires = r.uint32()
	l.Shop = r.text()
	l.Piece = r.text()
	l.Signature = r.take(sign.SignatureSize)
	if err != nil || r.end("share link", "-") != nil || l.token() != token {
		return ShareLink{}, malformed
	}
	return l, l.checkNames()
}

// Verify checks that Key signed the link for a ledger. Whose key that is, the ledger says.
func (l *ShareLink) Verify(id LedgerID) error {
	return sign.Verify(l.Key, l.signingBytes(id), l.Signature)
}

func (l *ShareLink) checkNames() error {
	for _, name := range []string{l.Shop, l.Piece} {
		if len(name) > ShareLinkNameBytesMax || name != "" && checkString([]byte(name), properName) != nil {
			return fmt.Errorf("name %.80q in a share link: expected one line of at most %d bytes", name, ShareLinkNameBytesMax)
		}
	}
	return nil
}

func (l *ShareLink) body() []byte {
	b := slices.Concat([]byte{shareLinkVersion}, l.Item[:], l.Key.Bytes()[1:])
	b = binary.BigEndian.AppendUint32(b, l.Expires)
	for _, name := range []string{l.Shop, l.Piece} {
		b = append(append(b, byte(len(name))), name...)
	}
	return b
}

func (l *ShareLink) signingBytes(id LedgerID) []byte {
	return sign.PAE(sign.ShareLinkPayloadType, append(id[:], l.body()...))
}

func (l *ShareLink) token() string {
	return shareLinkEncoding.EncodeToString(append(l.body(), l.Signature...))
}
