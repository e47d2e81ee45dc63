package shoplives

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/localnet/programtest"
)

func TestMain(m *testing.M) { os.Exit(programtest.Run(m)) }

var findNodeProgram sync.Once

// loneShop is the life of a shop on its own, with a real custodyd and a backup drive.
type loneShop struct {
	*world
	home      string
	drive     string
	unplugged bool
	sheet     enroll.RecoverySheet
	backedUp  map[string]bool        // the prices of the sales that were ever in a good backup
	contents  map[time.Time][]string // the prices in each backup that was read
}

var loneActions = []struct {
	name   string
	weight int
	do     func(*loneShop)
}{
	{"sell", 3, (*loneShop).sell},
	{"plug in or unplug the drive", 3, func(s *loneShop) { s.plug(s.unplugged) }},
	{"delete the book", 1, (*loneShop).deleteBook},
	{"damage the book", 1, (*loneShop).damageBook},
	{"put an older book back", 2, (*loneShop).rollBackBook},
	{"put older settings back", 1, (*loneShop).rollBackSettings},
	{"damage the newest backup", 1, (*loneShop).damageBackup},
	{"lose the computer", 1, (*loneShop).loseComputer},
}

// liveAlone runs the first limit steps of a seed, or all of them.
func liveAlone(t *testing.T, seed uint64, limit int) {
	programs := programtest.Dir(t)
	findNodeProgram.Do(func() { os.Setenv("PATH", programs+string(os.PathListSeparator)+os.Getenv("PATH")) })
	s := &loneShop{
		world: newWorld(t, seed), home: t.TempDir(), drive: filepath.Join(t.TempDir(), "drive"),
		backedUp: map[string]bool{}, contents: map[time.Time][]string{},
	}
	defer s.stopNodes()
	defer func() {
		if failure := recover(); failure != nil {
			t.Errorf("seed %d: %v\n\n%s\n\n%s", seed, failure, strings.Join(s.steps, "\n"), debug.Stack())
		}
	}()
	var deck []int
	for i, a := range loneActions {
		deck = append(deck, slices.Repeat([]int{i}, a.weight)...)
	}
	s.random.Shuffle(len(deck), reflect.Swapper(deck))
	if limit > 0 {
		deck = deck[:min(limit, len(deck))]
	}
	s.start()
	for _, i := range deck {
		s.steps = append(s.steps, loneActions[i].name)
		loneActions[i].do(s)
		s.checkBackups()
	}
	s.loseComputer()
	t.Logf("seed %d: %d sales in good backups, %v", seed, len(s.backedUp), s.done)
}

func (s *loneShop) start() {
	a := newAccount(s.home)
	defer a.Close()
	applicant := enroll.Applicant{Name: "Example Shop", Country: "BE", Key: keyOptions}
	must(enroll.StartAlone(s.t.Context(), a, applicant, func(sheet enroll.RecoverySheet) error {
		s.sheet = sheet
		return nil
	}))
	noError(os.Mkdir(s.drive, 0o700))
	s.chooseFolder()
	s.sell()
}

// run is one command. Like a person, the model believes a status that says that all is backed up.
func (s *loneShop) run(work func(*shoptest.Shop)) {
	a := newAccount(s.home)
	defer a.Close()
	noError(a.ChooseProfile())
	service := shoptest.NewShop(must(dealer.Open(a)))
	defer service.Close()
	work(service)
	service.CopyWrites(s.t.Context())
	service.BackUp(s.t.Context())
	if status := service.OwnBackup.Inspect(); status.Problem == "" && !status.Unsent {
		require(!s.unplugged, "a backup is reported without its drive")
		for _, price := range pricesIn(service.Book) {
			s.backedUp[price] = true
		}
	}
}

func pricesIn(b *book.Book) (prices []string) {
	for _, sale := range must(b.Trades(book.Sales)) {
		prices = append(prices, sale.Price.String())
	}
	return prices
}

func (s *loneShop) chooseFolder() {
	s.run(func(service *shoptest.Shop) { noError(service.OwnBackup.SetFolder(s.t.Context(), s.drive)) })
}

func (s *loneShop) sell() {
	ctx := s.t.Context()
	s.run(func(service *shoptest.Shop) {
		commit := func(p *dealer.Plan, err error) *dealer.Result {
			return must(service.Execute(ctx, dealer.Operation{Plan: dealer.Planned(must(p, err)), Decide: dealer.AcceptAll})).Results[0]
		}
		label := dealer.Label{Stock: fmt.Sprint("A-", s.next())}
		item := commit(service.Registry.PlanRegistration(ctx, registry.Registration{Goods: apitest.Stone(), Label: label})).Item
		sale := retail.Sale{Customer: fmt.Sprint("Customer ", s.serial), Price: money.Stored(fmt.Sprint(10_000+s.serial, " EUR"))}
		commit(service.Retail.PlanSale(ctx, dealer.Target{Item: item}, sale))
	})
}

// plug leaves an empty mount point at times when it takes the drive away.
func (s *loneShop) plug(in bool) {
	switch {
	case in != s.unplugged:
	case in:
		if err := os.Remove(s.drive); !os.IsNotExist(err) {
			noError(err) // something was written to the mount point otherwise
		}
		noError(os.Rename(s.drive+"-away", s.drive))
	default:
		noError(os.Rename(s.drive, s.drive+"-away"))
		if s.coin() {
			noError(os.Mkdir(s.drive, 0o700))
		}
	}
	s.unplugged = !in
}

func (s *loneShop) stopNodes() {
	for _, dir := range must(filepath.Glob(account.ProfileDir(s.home, "*/"+account.NodeFolder))) {
		noError(ownnode.Dir(dir).Stop(s.t.Context()))
	}
}

func (s *loneShop) bookPath() string {
	a := newAccount(s.home)
	defer a.Close()
	noError(a.ChooseProfile())
	return a.BookPath()
}

func (s *loneShop) deleteBook() {
	noError(os.Remove(s.bookPath()))
	s.settle(book.Missing)
}

func (s *loneShop) damageBook() {
	const pageBytes = 4096
	content := must(os.ReadFile(s.bookPath()))
	page := s.random.IntN(4) // the header, or the root of a table or index
	clear(content[page*pageBytes:][:pageBytes])
	noError(os.WriteFile(s.bookPath(), content, 0o600))
	s.settle(backup.BookDamaged)
}

func (s *loneShop) rollBackBook() {
	older := must(os.ReadFile(s.bookPath()))
	s.plug(true)
	s.sell()
	s.plug(s.coin())
	noError(os.WriteFile(s.bookPath(), older, 0o600))
	s.settle(backup.BookOlder)
}

func (s *loneShop) rollBackSettings() {
	s.stopNodes()
	older := filepath.Join(s.t.TempDir(), "older")
	noError(os.CopyFS(older, os.DirFS(s.home)))
	for _, dir := range must(filepath.Glob(account.ProfileDir(older, "*"))) {
		keepPrivate(dir)
	}
	s.plug(true)
	s.sell()
	s.stopNodes()
	s.home = older
	if s.coin() { // nothing here knows of the later sale
		s.plug(false)
		s.sell()
		s.plug(true)
	}
	s.settle(backup.Newer)
}

// keepPrivate restores the modes that os.CopyFS widens.
func keepPrivate(dir string) {
	noError(filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		noError(err)
		if entry.IsDir() {
			return os.Chmod(path, 0o700)
		}
		return os.Chmod(path, 0o600)
	}))
}

// settle expects a stop, and either recovers or goes on. Then come more backups than the thinning keeps in a row.
func (s *loneShop) settle(want fault.Code) {
	var stop error
	recovers := want == backup.BookDamaged || s.coin()
	s.run(func(service *shoptest.Shop) {
		if _, stop = service.Signer(); stop != nil && !recovers {
			must(service.OwnBackup.GoOn(s.t.Context()))
			s.done["went on"]++
		}
	})
	if fault.CodeOf(stop) != want {
		s.t.Errorf("before signing: %v, want the code %s", stop, want) // the life goes on, to show what that costs
	}
	s.plug(true)
	if stop != nil && recovers {
		s.restore()
	}
	for range 12 {
		s.sell()
	}
}

// restore recovers from the folder, which must bring back all of its newest good backup.
func (s *loneShop) restore() {
	a := newAccount(s.home)
	defer a.Close()
	request := enroll.RecoveryRequest{Sheet: s.sheet, Backup: s.drive, Key: keyOptions}
	result := must(must(enroll.PlanRecovery(s.t.Context(), a, request)).Commit(s.t.Context(), enroll.Approval{}))
	good := s.goodBackups()
	require(result.RestoredFrom == good[0].Path, "restored %s, want %s", result.RestoredFrom, good[0].Path)
	s.run(func(service *shoptest.Shop) {
		requireSame("the restored sales and the backup's", pricesIn(service.Book), s.salesIn(good[0]))
	})
	s.chooseFolder()
	s.done["recovered"]++
}

func (s *loneShop) loseComputer() {
	s.stopNodes()
	s.home = s.t.TempDir()
	s.plug(true)
	s.restore()
}

func (s *loneShop) damageBackup() {
	s.plug(true)
	s.sell()
	newest := s.goodBackups()[0].Path
	content := must(os.ReadFile(newest))
	content[len(content)/2+s.random.IntN(len(content)/2)] ^= 1
	noError(os.WriteFile(newest, content, 0o600))
	if s.coin() {
		s.run(func(service *shoptest.Shop) {
			require(must(service.OwnBackup.Verify(s.t.Context())), "a damaged backup passes its check")
		})
		return
	}
	s.backedUp = s.restorable() // what only that file had is lost with it
	s.loseComputer()
}

func (s *loneShop) goodBackups() []backup.Generation {
	folder := s.drive
	if s.unplugged {
		folder += "-away"
	}
	return filter(must(backup.List(folder)), func(g backup.Generation) bool { return !g.Damaged })
}

func (s *loneShop) salesIn(g backup.Generation) []string {
	if _, known := s.contents[g.Made]; !known {
		dir := s.t.TempDir()
		source := must(backup.OpenSource(g.Path, must(enroll.DecodePaperKey(s.sheet.Key))))
		noError(source.Unpack(dir))
		b := must(book.Open(filepath.Join(dir, source.Owner().FileName()), source.Owner()))
		defer b.Close()
		s.contents[g.Made] = pricesIn(b)
	}
	return s.contents[g.Made]
}

// restorable returns those of the backed-up sales that some good backup has.
func (s *loneShop) restorable() map[string]bool {
	found := map[string]bool{}
	for _, g := range s.goodBackups() {
		for _, price := range s.salesIn(g) {
			if s.backedUp[price] {
				found[price] = true
			}
		}
		if len(found) == len(s.backedUp) {
			break
		}
	}
	return found
}

func (s *loneShop) checkBackups() {
	restorable := s.restorable()
	for _, price := range slices.Sorted(maps.Keys(s.backedUp)) {
		require(restorable[price], "the sale at %s was in a good backup, and cannot be restored", price)
	}
}
