package mailbox

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// rot flips a bit in every file as a disk does, without changing its time.
func (f *fixture) rot(offset int) {
	paths, _ := filepath.Glob(filepath.Join(f.config.Dir, "*"))
	for _, path := range paths {
		info, _ := os.Stat(path)
		data, _ := os.ReadFile(path)
		data[offset] ^= 1
		if err := errors.Join(os.WriteFile(path, data, 0o600), os.Chtimes(path, time.Time{}, info.ModTime())); err != nil {
			f.t.Fatal(err)
		}
	}
}

func TestDamagedObjectsCountAsAbsent(t *testing.T) {
	for name, discover := range map[string]func(*fixture){
		"scrub":  func(f *fixture) { f.Scrub(ctx, 1<<30) },
		"backup": func(f *fixture) { _ = SetAsideDamaged(ctx, f.config.Dir) },
		"read": func(f *fixture) {
			for _, o := range append(f.list(true, 1), f.list(false, 1)...) {
				_, err := f.Read(ctx, buyer, &custodyv1.ReadMailRequest{Handle: o.Handle, Digest: o.Digest, Length: 1})
				if !errors.Is(err, ErrNotFound) {
					f.t.Error("a read returned", err)
				}
			}
		},
	} {
		for _, offset := range []int{10, headBytes + 10} {
			t.Run(fmt.Sprint(name, offset), func(t *testing.T) {
				f := newFixture(t)
				f.put(buyer, request(1, "part", 20), nil)
				f.put(seller, request(2, "", 20), nil)
				f.rot(offset)
				if damage, _ := errors.AsType[Damage](Check(ctx, f.config.Dir)); len(damage) != 2 {
					t.Fatalf("Check found %q", []string(damage))
				}
				discover(f)
				f.list(true, 0)
				f.list(false, 0)
				registry := prometheus.NewRegistry()
				registry.MustRegister(f.metrics.failures)
				if failures, err := registry.Gather(); err != nil || failures[0].Metric[0].Counter.GetValue() != 2 {
					t.Errorf("failures: %v, %v", failures, err)
				}

				f.restart()
				listed, err := f.List(ctx, buyer, &custodyv1.ListMailRequest{Book: true})
				if err != nil || !slices.Equal(listed.Damaged, []string{contract.BookHandle("part")}) {
					t.Errorf("after a restart: %v, %v", listed, err)
				}
				f.put(seller, request(2, "", 20), nil)
				f.list(false, 1)
				if err := errors.Join(f.Delete(ctx, buyer, []string{"part"}), Check(ctx, f.config.Dir)); err != nil {
					t.Error(err)
				}
				f.checkBalance()
			})
		}
	}
}
