package ledgertest_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"testing"
)

// The vectors of rules versions 1 to 5 and of summary versions 1 to 4 are compared with what the code does, and this test keeps
// -update from changing them. New vectors go after the frozen lines.
func TestFrozenVectors(t *testing.T) {
	for _, frozen := range []struct {
		file   string
		lines  int
		sha256 string
	}{
		{"rules.jsonl", 165, "eb11f8a71c4c2bba69ecab93a915146fa91fa27daa99956c46eb791409965781"},
		{"goods.jsonl", 132, "e428752f90ca12ac75f5639bb42f230188bac0bfb0ef5dafdeeae4477cdd23ca"},
		{"members.jsonl", 193, "e625b0f6f9ff57ce3792327c51781b0a3879b78ad8d4a6c7f4e4d80231c7767e"}, // the later lines depend on the newest version
		{"version3.jsonl", 193, "74d319ce36d5a77f9a7fbb8cc46050f4be93a8e50f983c47c3febf7a64bf01cf"},
		{"genesis.json", 45, "4c0d5bdbc64bb1fb879fdb461e2034f515c2114ef1d0e3e31eb1e3cdb5adbc9f"},
		{"genesis2.json", 46, "c23391ff6a80cc2c99857c4028f0de27ff60a6370adab78c668a856dd7b2de65"},
		{"version4.jsonl", 152, "86bc3273d4e3300279283ca08a79b61fc713ab2ac8a09d4a4a818b76a73d2fa6"},
		{"confidential.jsonl", 16, "7b580eae9dc5c05d38257bcd094ed6163f29edf7c0ba81f04b3f9ac510e445d2"},
		{"format3.jsonl", 6, "83d3b422c3f0bd1d5b4b11498250c48b425b4fa82564f5335cfdccadd09ff285"},
		{"checks.jsonl", 261, "b43d73a6dd10088c7796927ec08dbca4d245e1f4c0ed9d0c13bfe7e88bcf9865"},
		{"stops.jsonl", 386, "a43e238e06caa231759ca1ae86eb673a96bea0fd3c6b4449f39f4efcfb565352"},
		{"summaries.json", 262, "79551be468c1364c6263d27aead91a14f075b4c79464b979da2f4a6a2b3d975a"},
		{"summarycases.jsonl", 5, "045856db2037c11c24aac5ed0a640a7b3c08b166bc95a83a568efcb7abc7fe80"},
		{"summarycases.jsonl", 6, "f8abe484a62b733351dce0beb59c50ee09bed2425c86d555d194b1268eb714de"}, // version 2
		{"summarycases.jsonl", 8, "b4c72a585f0824faa73934bf7a148f0c0f0b33060eb27ecfb9dc1012e014ca7d"}, // revisions
		{"summarycases.jsonl", 9, "9df7ed7bd9d0a66d5c44c9ac5906a9a3fd911772908e57ed588249f07fa9e257"}, // version 3
		{"members.jsonl", 197, "8365e3af6b30be34f5c582901709647b4c89a4ac5f502d774551e7c36a8679f2"},    // up to version 5
		{"version5.jsonl", 145, "dad1ddf3f25e82328795ca4ce4975374ad38cc7f134ca65087cb8b8642ddb5c5"},
		{"revisions.jsonl", 26, "b703835355903926f8a411b68689f016a0bbe7a2732fffb043bf3e72953cf124"},
		{"summaryreports.jsonl", 6, "2fae6fdecc14dad8466b93a056cc5eae19935264f4cc637abdccbcab68a90496"},
		{"witnessed.json", 51, "3f4f3752b0858dd62d479f2a533fb6c20affc36553dbbf559acaafe5083c627e"},
		{"selfkept.jsonl", 9, "cdf5963ffbb3e8e75f7eb531a1b4022b7ed1472d9233ebe712ca10be15d91eef"},
		{"summaryexamples.jsonl", 17, "f1c6a390ca8416b1002eb627c304a14f957b31aec02a3708dd11ad7eb7a4e932"},
		{"summaryrestatements.jsonl", 20, "2324e759f16d9fbcc73e792a8f8bf09437f7e53196b734ed6e363ff6522e1808"},
		{"summaryversion4.jsonl", 31, "ac4bb5aecc8eb75cea7b0ba4834ac74b6521e3c04a39668b6c624ad28abf2e09"},
		{"summaryversion4.jsonl", 43, "3f8f46a4f1d05a20d245282308ff6d91ebef1c6edbbc4a91967b298593020421"},
		{"export/checkpoint", 10, "7001094b32761f92ab13c62e5d9749650d6834f71327c8924151a766a49275d2"}, // its root fixes the tiles
	} {
		lines := bytes.SplitAfter(must(os.ReadFile("../testdata/vectors/"+frozen.file)), []byte("\n"))
		sum := sha256.Sum256(bytes.Join(lines[:min(len(lines), frozen.lines)], nil))
		if fmt.Sprintf("%x", sum) != frozen.sha256 {
			t.Errorf("the first %d lines of %s have changed; another outcome takes a new version", frozen.lines, frozen.file)
		}
	}
}

func TestFrozenVectorsOfArchives(t *testing.T) {
	const count, want = 75, "455a4bb35ecb13e343b35368faf72760bb527c617180c17b5b210c53ba707401"
	read := func(name string) []byte { return must(os.ReadFile("../testdata/vectors/declarations/" + name)) }
	var vectors []struct{ Name, Result, Fingerprint string }
	must(0, json.Unmarshal(read("vectors.json"), &vectors))
	sum := sha256.New()
	for _, name := range []string{"genesis.json", "declaration.html", "declaration.json", "declaration.xlsx"} {
		sum.Write(read(name))
	}
	for _, v := range vectors[:min(len(vectors), count)] {
		sum.Write([]byte(v.Result + v.Fingerprint))
		sum.Write(read(v.Name + ".zip"))
	}
	if fmt.Sprintf("%x", sum.Sum(nil)) != want {
		t.Errorf("the first %d archives have changed; another outcome takes a new format", count)
	}
}
