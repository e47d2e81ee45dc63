package datadir

import (
	"errors"
	"testing"
)

func FuzzParseStop(f *testing.F) {
	f.Add("made up\n\ncode: diverged\n")
	f.Fuzz(func(t *testing.T, content string) {
		if stop := parseStop(content); errors.Unwrap(stop.Err()) == nil {
			t.Errorf("the node may run: %+v", stop)
		}
	})
}

// Release 0.7.0 tells an old copy from a fork by this sentence at the beginning of the file.
const oldCopyOf070 = "this node once signed more than its ledger holds now: the data folder is an older copy. It must not vote again as it is"

func TestStopMarkerAcrossReleases(t *testing.T) {
	for content, want := range map[string]StopCode{
		oldCopyOf070 + ": node b holds this node's signature of size 5, the ledger has 4 entries\n": StopOldCopy,
		"the ledger is forked: two histories are signed. Keep the data folder as it is\n":           StopForked,
		"other words\r\n\r\ncode: old-copy\r\n":                                                     StopOldCopy,
		oldCopyOf070 + "\n\ncode: diverged\n":                                                       StopDiverged,
		oldCopyOf070 + "\n\ncode: of-a-later-release\n":                                             StopForked,
		"": StopForked,
	} {
		if got := parseStop(content).Code; got != want {
			t.Errorf("%q: %s, want %s", content, got, want)
		}
	}
}
