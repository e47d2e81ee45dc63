package main

import (
	"bytes"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/signatures"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// made returns a part of a test's made-up data, which cannot fail to be made.
func made[V any](value V, err error) V {
	if err != nil {
		panic(err)
	}
	return value
}

func savedFile(t *testing.T, content []byte) string {
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// verified runs 'verify', demands an exit code, and returns both streams of output.
func verified(t *testing.T, code int, args ...string) string {
	t.Helper()
	var output bytes.Buffer
	if got := run(t.Context(), append([]string{"verify"}, args...), homeIn(t.TempDir()), &output, &output); got != code {
		t.Errorf("%v: exit code %d, want %d\n%s", args, got, code, &output)
	}
	return output.String()
}

// signedKind makes one kind of file of a ledger, after a change of the file's final checkpoint.
type signedKind struct {
	genesis []byte
	file    func(edit func(*checkpoint.Note)) []byte
	flags   []string
	members func(edit func(*checkpoint.Note)) []byte // for --bundle; may be nil
}

func signedKinds(t *testing.T) map[string]signedKind {
	w := auditortest.New(t)
	stone, index := w.Stone(), w.Head.Size-1
	entry := w.Ledger.Entries[index]
	noteOf := func(note *checkpoint.Note, edit func(*checkpoint.Note)) *checkpoint.Note {
		note = made(checkpoint.ParseNote(note.Encode()))
		edit(note)
		return note
	}

	trade := pt.NewVersion4(t)
	rough := trade.Make(trade.Admit(custodyv1.Role_ROLE_RETAILER, "BE"), pt.Rough(pt.Mined(pt.Carat, "BW")))[0]
	members, report := trade.Bundle()
	subject := signed.Subject{Item: rough, CutOff: trade.Item(rough).LastIndex}
	payload := made(signed.Compute(trade.Graph(), report.Checkpoint.Root, subject))
	summary := &signed.Summary{Head: signed.Head{Subject: subject}, Payload: payload, Signatures: trade.SignedByNodes(signed.PayloadType, payload)}

	membersOf := func(edit func(*checkpoint.Note)) []byte { return made(w.Bundle(noteOf(w.Note(), edit)).Encode()) }
	return map[string]signedKind{
		"checkpoint": {genesis: w.File, members: membersOf, file: func(edit func(*checkpoint.Note)) []byte { return noteOf(w.Note(), edit).Encode() }},
		"receipt": {genesis: w.File, members: membersOf, flags: []string{"--event", savedFile(t, hex.AppendEncode(nil, entry))}, file: func(edit func(*checkpoint.Note)) []byte {
			hashes := made(merkle.InclusionProof(w, index, w.Head.Size))
			return (&checkpoint.Proof{Extra: made(ledger.ReceiptExtra(entry)), Index: index, Hashes: hashes, Note: noteOf(w.Note(), edit).Encode()}).Encode()
		}},
		"bundle": {genesis: w.File, file: func(edit func(*checkpoint.Note)) []byte {
			b := w.Bundle(w.Note(), stone)
			b.Note = noteOf(w.Note(), edit).Encode()
			return made(b.Encode())
		}},
		"summary": {genesis: trade.GenesisFile, file: func(edit func(*checkpoint.Note)) []byte {
			b := made(bundle.Parse(members))
			b.Note = noteOf(report.Note, edit).Encode()
			return made(signed.EncodeFile(made(b.Encode()), []*signed.Summary{summary}))
		}},
	}
}

func TestVerifyChecksSignatures(t *testing.T) {
	witness, cosign := ledgertest.New(t, 1).NewWitness()
	const notWitnessed = "is not witnessed"
	for name, kind := range signedKinds(t) {
		t.Run(name, func(t *testing.T) {
			byGenesis := []string{"--genesis", savedFile(t, kind.genesis)}
			demanding := made(ledger.DecodeGenesis(kind.genesis)).Policy().Checkpoint().Demanding(witness)
			byWitness := []string{"--policy", savedFile(t, made(demanding.Encode()))}
			verify := func(code int, file []byte, trust []string) string {
				t.Helper()
				return verified(t, code, slices.Concat([]string{savedFile(t, file)}, kind.flags, trust)...)
			}
			plain, witnessed := kind.file(func(*checkpoint.Note) {}), kind.file(func(note *checkpoint.Note) { cosign(note) })

			for _, output := range []string{"text", "json"} {
				if printed := verify(exit.Done, plain, append(byGenesis, "-o", output)); !strings.Contains(printed, signatures.NoWarnings) {
					t.Errorf("the result does not say that it shows no warnings:\n%s", printed)
				}
			}
			if printed := verify(exit.Done, witnessed, byWitness); !strings.Contains(printed, witness.Name) {
				t.Errorf("the result does not name the witness:\n%s", printed)
			}
			if printed := verify(exit.Tampered, plain, byWitness); !strings.Contains(printed, notWitnessed) {
				t.Errorf("a genuine file without the witness is called forged:\n%s", printed)
			}

			if printed := verify(exit.Tampered, plain, append(byWitness, "-o", "json")); !strings.Contains(printed, `"code": "not-witnessed"`) {
				t.Errorf("the error lacks its code:\n%s", printed)
			}
			if kind.members != nil {
				withBundle := append(byWitness, "--bundle", savedFile(t, kind.members(func(note *checkpoint.Note) { cosign(note) })))
				if printed := verify(exit.Done, witnessed, withBundle); strings.Count(printed, witness.Name) != 1 {
					t.Errorf("with a bundle, the result does not name the witness once:\n%s", printed)
				}
			}

			// A forgery is never excused by a missing witness.
			for _, forged := range [][]byte{
				kind.file(func(note *checkpoint.Note) { note.Root[0]++ }),
				kind.file(func(note *checkpoint.Note) { note.Signatures = note.Signatures[:1] }),
			} {
				verify(exit.Tampered, forged, byGenesis)
				if printed := verify(exit.Tampered, forged, byWitness); strings.Contains(printed, notWitnessed) {
					t.Errorf("a forgery is only called not witnessed:\n%s", printed)
				}
			}
			if name == "bundle" || name == "summary" {
				plain[len(plain)-1]++
				verify(exit.Tampered, plain, byGenesis)
			}
			if name == "receipt" {
				other := auditortest.New(t).Grown(1, time.Hour).Ledger.Entries
				verify(exit.Tampered, plain, append(byGenesis, "--event", savedFile(t, hex.AppendEncode(nil, other[len(other)-1]))))
				verified(t, exit.Local, append(byGenesis, savedFile(t, plain))...)
			}
		})
	}
}

func TestVerifyGivesNoVerdictOnOtherFiles(t *testing.T) {
	genesis := savedFile(t, auditortest.New(t).File)
	for _, path := range []string{
		t.TempDir(), // a declaration's folder
		savedFile(t, []byte("PK\x03\x04")),
		savedFile(t, []byte(`{"format": "custody-declaration/v1"}`)),
		savedFile(t, []byte(`{"format": "custody-disclosure/v1", "value": "custody-evidence/v1"}`)),
		savedFile(t, nil),
	} {
		if printed := verified(t, exit.Local, path, "--genesis", genesis); !strings.Contains(printed, "'custody verify'") {
			t.Errorf("the advice does not name the other program:\n%s", printed)
		}
	}
	verified(t, exit.Tampered, savedFile(t, []byte(`{"format": "custody-evidence/v1", "kind": "`)), "--genesis", genesis)
}
