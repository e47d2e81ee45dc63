package enroll

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"filippo.io/age"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	sealedHeader   = "age-encryption.org/"
	sealedBytesMax = 2 << 30
	// A code has 88 random bits, so guessing need not be made slow.
	codeWorkFactor = 10
)

var errWrongCode = fault.New(WrongCode, "", "these words do not open the file")

// IsSealed reports whether a file is one that two computers of a business exchange.
func IsSealed(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, int64(len(sealedHeader))))
	return string(head) == sealedHeader
}

// writeSealed writes a value as JSON, encrypted with a code.
func writeSealed(path, code string, value any) error {
	recipient, err := age.NewScryptRecipient(parse.Key(code))
	if err != nil {
		return err
	}
	recipient.SetWorkFactor(codeWorkFactor)
	var sealed bytes.Buffer
	w, err := age.Encrypt(&sealed, recipient)
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(w).Encode(value), w.Close()); err != nil {
		return err
	}
	return keyfile.Write(path, sealed.Bytes(), 0o600)
}

func readSealed(path, code string, into any) error {
	sealed, err := keyfile.ReadLimited(path, sealedBytesMax)
	if err != nil {
		return err
	}
	identity, err := age.NewScryptIdentity(parse.Key(code))
	if err != nil {
		return errWrongCode
	}
	identity.SetMaxWorkFactor(codeWorkFactor)
	r, err := age.Decrypt(bytes.NewReader(sealed), identity)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return errWrongCode
	}
	if err != nil || json.NewDecoder(r).Decode(into) != nil {
		return fmt.Errorf("%s is not the file that this step needs, or it is damaged; copy it again from the other computer", path)
	}
	return nil
}
