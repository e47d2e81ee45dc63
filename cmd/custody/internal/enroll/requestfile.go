package enroll

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/strict"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file defines the file by which a dealer asks an association to be
// admitted: the admission event, fixed to the byte and signed by the dealer's
// first key and recovery key, and the legal name that the event only commits
// to. What is missing is the association's signature.
//
//	{
//	  "format": "custody-party-request/v1",
//	  "event": "...",                        base64
//	  "signatures": {"<key id>": "...", ...},  base64, by key id
//	  "legal_name": {"salt": "...", "value": "..."}
//	}

// RequestFormat is the value of "format" in every request.
const RequestFormat = "custody-party-request/v1"

// RequestBytesMax is the longest request that is read.
const RequestBytesMax = 64 << 10

// ErrRequest is wrapped by every error about the content of a request.
var ErrRequest = errors.New("not a valid request for admission")

// Request is a request for admission whose content has been checked against
// itself: every signature but the association's holds, and the legal name is
// the one committed to. The association decides whether it is true.
type Request struct {
	Draft     *ledger.Draft
	LegalName ledger.Opening
	Admit     *custodyv1.PartyAdmit

	Ledger      ledger.LedgerID
	Association ledger.PartyID
	Party       ledger.PartyID
	First       sign.PublicKey
	Recovery    sign.PublicKey
	Governance  sign.PublicKey // the key that has to sign
	NotAfter    uint64         // unix milliseconds
}

type requestFile struct {
	business.DraftFile
	LegalName legalName `json:"legal_name"`
}

type legalName struct {
	Salt  string `json:"salt"`
	Value string `json:"value"`
}

// NewRequest makes the request of an applicant, signed with its two keys. It adds those and the legal name to config.
func NewRequest(config client.AdmissionConfig, name string, first, recovery sign.PrivateKey) (b []byte, r *Request, err error) {
	config.Applicant.Key, config.Applicant.RecoveryKey = first.Public(), recovery.Public()
	config.Applicant.LegalName, err = client.NewOpening(config.Random, custodyv1.PrivateField_PRIVATE_FIELD_LEGAL_NAME, name)
	if err != nil {
		return nil, nil, err
	}
	draft, err := client.NewAdmission(config)
	if err != nil {
		return nil, nil, err
	}
	if err := errors.Join(draft.Sign(first), draft.Sign(recovery)); err != nil {
		return nil, nil, err
	}
	if b, err = EncodeRequest(draft, config.Applicant.LegalName); err != nil {
		return nil, nil, err
	}
	r, err = DecodeRequest(ledger.RulesVersionNewest, b)
	return b, r, err
}

// EncodeRequest writes a request whose draft lacks the association's signature only.
func EncodeRequest(admission *ledger.Draft, name ledger.Opening) ([]byte, error) {
	f := requestFile{business.NewDraftFile(RequestFormat, admission), legalName{Salt: hex.EncodeToString(name.Salt[:]), Value: name.Value}}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(f)
	return b.Bytes(), err
}

// DecodeRequest reads a request and checks everything that can be checked without the
// ledger.
func DecodeRequest(rulesVersion uint32, b []byte) (*Request, error) {
	r := &Request{}
	if err := r.decode(rulesVersion, b); err != nil {
		return nil, fmt.Errorf("%w: %v", ErrRequest, err)
	}
	return r, nil
}

func (r *Request) decode(rulesVersion uint32, b []byte) error {
	var f requestFile
	if err := strict.JSON(b, &f); err != nil {
		return err
	}
	admission, event, err := f.Open(RequestFormat, rulesVersion)
	if err != nil {
		return err
	}
	*r = Request{Draft: admission, Ledger: event.Ledger, Association: event.Party, NotAfter: event.NotAfter}
	return r.take(f, event)
}

func (r *Request) take(f requestFile, event *ledger.Event) error {
	admit, ok := event.Body.(*custodyv1.PartyAdmit)
	if !ok {
		return fmt.Errorf("it would sign another kind of event than an admission: %T", event.Body)
	}
	var err error
	r.Admit = admit
	if r.First, err = registrable("first", admit.Key); err != nil {
		return err
	}
	if r.Recovery, err = registrable("recovery", admit.RecoveryKey); err != nil {
		return err
	}
	r.Party = ledger.NewPartyID(r.First.ID())
	others := slices.DeleteFunc(slices.Clone(event.Signers), func(k sign.PublicKey) bool { return k == r.First || k == r.Recovery })
	if r.First == r.Recovery || len(event.Signers) != 3 || len(others) != 1 {
		return fmt.Errorf("%d keys are to sign; expected the first key, the recovery key and one of the association", len(event.Signers))
	}
	r.Governance = others[0]
	for i, key := range r.Draft.Signers {
		if missing := r.Draft.Signatures[i] == nil; missing != (key == r.Governance) {
			return errors.New("wrong signatures, expected those of the first key and the recovery key")
		}
	}
	return r.takeName(f.LegalName, event)
}

func registrable(which string, wire []byte) (sign.PublicKey, error) {
	key, err := sign.ParsePublicKey(wire)
	if err == nil {
		err = key.CheckRegistrable()
	}
	if err != nil {
		return key, fmt.Errorf("its %s key cannot be registered: %w", which, err)
	}
	return key, nil
}

func (r *Request) takeName(name legalName, event *ledger.Event) error {
	salt, err := hex.DecodeString(name.Salt)
	if err != nil {
		return errors.New("the salt of the legal name is not hexadecimal")
	}
	openings, rejection := ledger.DecodeOpenings(event, []*custodyv1.Opening{{Field: custodyv1.PrivateField_PRIVATE_FIELD_LEGAL_NAME, Salt: salt, Value: name.Value}})
	if rejection != nil {
		return fmt.Errorf("the legal name is not the one that was signed: %w", rejection)
	}
	r.LegalName = openings[0]
	return nil
}
