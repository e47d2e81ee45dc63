package api

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Scope is what a token permits.
type Scope string

// The scopes.
const (
	Read   Scope = "read"
	Write  Scope = "write"
	Prices Scope = "prices" // and the names of customers and suppliers
)

// Codes of the errors of Tokens.
const (
	TokenExists  fault.Code = "token-exists"
	UnknownToken fault.Code = "unknown-token"
)

const (
	tokenPrefix  = "custody_"
	nameBytesMax = 40
)

// Token is a caller's access, without its secret.
type Token struct {
	Name    string    `json:"name"`
	Scopes  []Scope   `json:"scopes"`
	Created time.Time `json:"created"`
}

func (t Token) has(scope Scope) bool { return slices.Contains(t.Scopes, scope) }

type storedToken struct {
	Token
	SHA256 string `json:"sha256"`
}

// Tokens is the folder with a business's tokens on this computer. It is in no backup, so a restore revives none.
type Tokens string

// TokensOf returns the tokens of an account's business.
func TokensOf(a *account.Account) (Tokens, error) {
	if _, err := a.OwnParty(); err != nil {
		return "", err
	}
	s, err := shop.Open(a)
	if err != nil {
		return "", err
	}
	defer s.Close()
	if err := s.Storage.Unusable(); err != nil {
		return "", fmt.Errorf("serving needs the private book: %w", err)
	}
	return Tokens(s.Storage.Path() + ".api"), nil
}

func (t Tokens) path(name string) string { return filepath.Join(string(t), name) }

func (t Tokens) load() (all []storedToken, err error) {
	content, err := os.ReadFile(t.path("tokens.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(content, &all)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w; delete it, and make new tokens", t.path("tokens.json"), err)
	}
	return all, nil
}

func (t Tokens) update(change func([]storedToken) ([]storedToken, error)) error {
	if err := os.MkdirAll(string(t), 0o700); err != nil {
		return err
	}
	lock := flock.New(t.path("tokens.lock"))
	if err := lock.Lock(); err != nil {
		return err
	}
	defer lock.Unlock()
	all, err := t.load()
	if err == nil {
		all, err = change(all)
	}
	if err != nil {
		return err
	}
	content, _ := json.MarshalIndent(all, "", "  ") // strings and a time
	return keyfile.Write(t.path("tokens.json"), content, 0o600)
}

// Create returns the secret of a new token. Only its hash is stored.
func (t Tokens) Create(token Token) (secret string, err error) {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."
	if token.Name == "" || len(token.Name) > nameBytesMax || strings.Trim(token.Name, letters) != "" {
		return "", fault.New(fault.Invalid, "", "%.60q: expected a name of up to %d letters, digits and dashes, such as web-shop", token.Name, nameBytesMax)
	}
	if len(token.Scopes) == 0 || slices.ContainsFunc(token.Scopes, func(s Scope) bool { return s != Read && s != Write && s != Prices }) {
		return "", fault.New(fault.Invalid, "scopes", "%.60q: expected some of read, write and prices", token.Scopes)
	}
	secret = tokenPrefix + rand.Text()
	return secret, t.update(func(all []storedToken) ([]storedToken, error) {
		if slices.ContainsFunc(all, func(s storedToken) bool { return s.Name == token.Name }) {
			return nil, fault.New(TokenExists, "", "a token named %s exists; revoke it, or choose another name", token.Name)
		}
		return append(all, storedToken{token, hashOf(secret)}), nil
	})
}

// Revoke deletes a token. A running server refuses it from the next request on.
func (t Tokens) Revoke(name string) error {
	return t.update(func(all []storedToken) ([]storedToken, error) {
		at := slices.IndexFunc(all, func(s storedToken) bool { return s.Name == name })
		if at < 0 {
			return nil, fault.New(UnknownToken, "", "no token is named %.60q", name)
		}
		return slices.Delete(all, at, at+1), nil
	})
}

// List returns the tokens, the oldest first.
func (t Tokens) List() ([]Token, error) {
	all, err := t.load()
	return mapped(all, func(s storedToken) Token { return s.Token }), err
}

func (t Tokens) find(secret string) (token Token, ok bool, err error) {
	all, err := t.load()
	hash := []byte(hashOf(secret))
	for _, s := range all {
		if subtle.ConstantTimeCompare([]byte(s.SHA256), hash) == 1 {
			return s.Token, true, nil
		}
	}
	return token, false, err
}

func hashOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}
