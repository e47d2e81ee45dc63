package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"golang.org/x/sync/errgroup"
)

// startProfiles profiles every node during the load's next round, if Config.Profiles asks for it.
// The function that it returns waits until the files are written.
func (b *bencher) startProfiles(ctx context.Context, l *load) (wait func() error) {
	var group errgroup.Group
	if b.config.Profiles == "" {
		return group.Wait
	}
	seconds := int(2*b.config.Round.Seconds()) + 1 // a round first signs its events
	words := strings.FieldsFunc(l.name, func(r rune) bool { return !unicode.IsLetter(r) })
	for _, node := range b.net.Nodes() {
		name := fmt.Sprintf("%s.%d.%d.%s.pprof", strings.Join(words, "-"), l.clients, len(l.rounds)+1, node.Member.Node)
		group.Go(func() error {
			profile, err := fetch(ctx, fmt.Sprintf("http://%s/debug/pprof/profile?seconds=%d", node.PprofAddress, seconds))
			if err != nil {
				return err
			}
			if err := os.MkdirAll(b.config.Profiles, 0o777); err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(b.config.Profiles, name), profile, 0o666)
		})
	}
	return group.Wait
}
