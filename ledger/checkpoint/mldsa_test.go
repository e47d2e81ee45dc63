package checkpoint

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"testing"
)

func TestMLDSAWitnessOfAnotherImplementation(t *testing.T) {
	vkey, keyErr := os.ReadFile("testdata/torchwood-mldsa/vkey.txt")
	signed, noteErr := os.ReadFile("testdata/torchwood-mldsa/note.txt")
	file := fmt.Appendf(nil, "witness w %squorum w\n", vkey)
	policy, err := ParsePolicy(file)
	if err := errors.Join(keyErr, noteErr, err); err != nil {
		t.Fatal(err)
	}
	if again, err := policy.Encode(); !bytes.Equal(again, file) {
		t.Errorf("the policy is written otherwise: %v", err)
	}
	if _, err := ParsePolicy(fmt.Appendf(nil, "log %squorum none\n", vkey)); err == nil {
		t.Error("a witness's key passes as a log's")
	}
	for name, change := range map[string]func(*Note, *Signature){
		"nothing":   func(*Note, *Signature) {},
		"origin":    func(n *Note, _ *Signature) { n.Origin += "/2" },
		"size":      func(n *Note, _ *Signature) { n.Size++ },
		"root":      func(n *Note, _ *Signature) { n.Root[0]++ },
		"time":      func(_ *Note, s *Signature) { s.Bytes[7]++ },
		"signature": func(_ *Note, s *Signature) { s.Bytes[100]++ },
		"length":    func(_ *Note, s *Signature) { s.Bytes = append(s.Bytes, 0) },
	} {
		note, err := ParseNote(signed)
		if err != nil {
			t.Fatal(err)
		}
		change(note, &note.Signatures[0])
		if _, err := policy.Verify(note); (err == nil) != (name == "nothing") {
			t.Errorf("with %s changed: %v", name, err)
		}
	}
}
