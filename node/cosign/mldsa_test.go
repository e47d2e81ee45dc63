package cosign

import (
	"crypto/mldsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
)

func TestMLDSAWitnessFromConfigurationToBundle(t *testing.T) {
	const name = "witness.example.org/w2"
	private, err := mldsa.NewPrivateKey(mldsa.MLDSA44(), make([]byte, mldsa.PrivateKeySize))
	if err != nil {
		t.Fatal(err)
	}
	typed := append([]byte{6}, private.PublicKey().Bytes()...)
	id, at := sha256.Sum256(append([]byte(name+"\n"), typed...)), binary.BigEndian.AppendUint64(nil, 1_800_000_000)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		request, _ := checkpoint.ParseAddCheckpoint(body)
		note, _ := checkpoint.ParseNote(request.Note)
		message := fmt.Appendf(nil, "subtree/v1\n\x00%c%s%s%c%s%s", len(name), name, at, len(note.Origin), note.Origin, make([]byte, 8))
		signature, _ := private.SignDeterministic(append(binary.BigEndian.AppendUint64(message, note.Size), note.Root[:]...), nil)
		fmt.Fprintf(w, "— %s %s\n", name, base64.StdEncoding.EncodeToString(slices.Concat(id[:4], at, signature)))
	}))
	defer server.Close()
	witness, err := ParseWitness("w2", fmt.Sprintf("%s+%x+%s", name, id[:4], base64.StdEncoding.EncodeToString(typed)), server.URL)
	must(t, err)

	client, err := newWitnessClient(witness)
	must(t, err)
	defer client.close()
	l := ledgertest.New(t, 3)
	l.Activate()
	note := l.Note()
	line, err := client.cosign(t.Context(), note, nil)
	must(t, err)
	note.Add(line)
	file, err := l.Bundle(note).Encode()
	must(t, err)
	trust, err := bundle.TrustPolicy(l.Genesis.Policy().Checkpoint().Demanding(witness.Key))
	must(t, err)
	_, err = bundle.Verify(file, trust)
	must(t, err)
}
