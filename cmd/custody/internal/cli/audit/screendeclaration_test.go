package audit

import (
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
)

func TestScreenDeclaration(t *testing.T) {
	t.Parallel()
	const dir = releasedDeclarations + "recalled"
	screen := func(code int, args ...string) string {
		return custody(t, code, append([]string{"screen", "--policy=us", "--genesis", dir + "/genesis.json", "-o", "json"}, args...)...)
	}
	archive := filepath.Join(dir, declaration.ArchiveFile)
	for _, args := range [][]string{{dir}, {archive}, {"--bundle", dir}, {"--bundle", archive, "--moves"}} {
		demands(t, screen(0, args...), `"recalled"`, `"clear": 0`, `"reviewed"`, `"checked": "entries"`)
	}
	demands(t, screen(0, releasedDeclarations+"unadvised"), `"clear": 0`)

	altered, content := t.TempDir(), contentOf(t, dir, declaration.ArchiveFile)
	screen(cli.ExitTampered, write(t, altered, "cut.zip", content[:len(content)/2]))
	demands(t, screen(0, dir), `"text_not_checked"`)
	fresh := filepath.Join(t.TempDir(), "fresh")
	verifyDeclared(t, 0, archive, "--out", fresh)
	write(t, fresh, declaration.DocumentFile, []byte("other goods"))
	screen(cli.ExitTampered, fresh)
}
