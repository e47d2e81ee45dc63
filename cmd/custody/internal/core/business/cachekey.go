package business

import (
	"crypto/sha256"
	"fmt"
	"runtime/debug"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/host/version"
)

// Remember stores a setting that only saves time, so a failure is ignored.
func Remember(b *book.Book, name book.Setting, value string) {
	if old, _ := b.Setting(name); old != value {
		_ = b.UpdateCopy(func(t *book.Tx) error {
			t.SetSetting(name, value)
			return nil
		})
	}
}

// ProgramID identifies this build, since another one may summarize differently or have other built-in rules.
var ProgramID = sync.OnceValue(func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return fmt.Sprint(version.Text(), info.Settings, summary.Codes())
	}
	return ""
})

// Digest returns a short hash of the printed form of values. The private book stores some, so it must not change.
func Digest(values ...any) string {
	return fmt.Sprintf("%.12x", sha256.Sum256(fmt.Appendln(nil, values...)))
}
