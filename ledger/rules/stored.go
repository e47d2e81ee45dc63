package rules

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
)

// Stored is state of rules version 2. It is small and seldom written, so stores and audits
// keep it in one form: JSON under the names of its Go fields, which a test pins.
type Stored interface {
	PolicyState | ledger.Policy | Standing
}

// Encode gives the one stored form of a value.
func Encode[S Stored](value S) []byte {
	b, err := json.Marshal(value)
	if err != nil {
		panic("rules: state that cannot be stored: " + err.Error())
	}
	return b
}

// Decode reads what Encode gives, and nothing else.
func Decode[S Stored](b []byte) (value S, err error) {
	if err = json.Unmarshal(b, &value); err == nil && !bytes.Equal(Encode(value), b) {
		err = errors.New("not in its one stored form")
	}
	return value, err
}
