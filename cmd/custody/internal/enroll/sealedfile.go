package enroll

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"filippo.io/age"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// SealedBytesMax bounds a SealedFile.
const SealedBytesMax = 2 << 30

const (
	sealedHeader = "age-encryption.org/"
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

// SealedFile is an invitation for a second computer, or its answer.
type SealedFile struct {
	Name    string // for errors
	Content []byte
}

func loadSealed(path string) (SealedFile, error) {
	content, err := keyfile.ReadLimited(path, SealedBytesMax)
	return SealedFile{path, content}, err
}

// seal returns a value as JSON, encrypted with a code.
func seal(code string, value any) ([]byte, error) {
	recipient, err := age.NewScryptRecipient(parse.Key(code))
	if err != nil {
		return nil, err
	}
	recipient.SetWorkFactor(codeWorkFactor)
	var sealed bytes.Buffer
	w, err := age.Encrypt(&sealed, recipient)
	if err != nil {
		return nil, err
	}
	err = errors.Join(json.NewEncoder(w).Encode(value), w.Close())
	return sealed.Bytes(), err
}

func (f SealedFile) open(code string, into any) error {
	identity, err := age.NewScryptIdentity(parse.Key(code))
	if err != nil {
		return errWrongCode
	}
	identity.SetMaxWorkFactor(codeWorkFactor)
	r, err := age.Decrypt(bytes.NewReader(f.Content), identity)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return errWrongCode
	}
	if err != nil || json.NewDecoder(r).Decode(into) != nil {
		return fmt.Errorf("%s is not the file that this step needs, or it is damaged; copy it again from the other computer", f.Name)
	}
	return nil
}
