package shoplives

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestMain(m *testing.M) { os.Exit(programtest.Run(m)) }

// loneShop is the life of a shop on its own, with a real custodyd and a backup drive.
type loneShop struct {
	*world
	home       string
	drive      string
	unplugged  bool
	sheet      enroll.RecoverySheet
	shift      time.Duration // of the computer's clock
	smallDrive *smallDrive   // nil while the drive has room for everything
	backupModel
}

var loneActions = []struct {
	name   string
	weight int
	do     func(*loneShop)
}{
	{"sell", 3, (*loneShop).sell},
	{"buy a stone and file its invoice", 1, (*loneShop).buy},
	{"pay under a clock that is refused", 1, func(s *loneShop) { s.payUnderRefusedClock(pick(s.world, wrongClocks)) }},
	{"pay under a wrong clock that is confirmed", 1, func(s *loneShop) { s.payUnderConfirmedClock(pick(s.world, wrongClocks)) }},
	{"sell in a wrong year", 1, (*loneShop).sellInWrongYear},
	{"fill up the drive", 1, (*loneShop).fillDrive},
	{"plug in or unplug the drive", 3, func(s *loneShop) { s.plug(s.unplugged) }},
	{"delete the book", 1, (*loneShop).deleteBook},
	{"damage the book", 1, (*loneShop).damageBook},
	{"put an older book back", 2, (*loneShop).rollBackBook},
	{"put older settings back", 1, (*loneShop).rollBackSettings},
	{"damage the newest backup", 1, (*loneShop).damageBackup},
	{"restore while a server runs", 1, (*loneShop).restoreUnderServer},
	{"replace the recovery sheet", 1, (*loneShop).replaceSheet},
	{"lose the computer", 1, (*loneShop).loseComputer},
}

// newLoneShop returns a shop that has not started yet.
func newLoneShop(t *testing.T, seed uint64) *loneShop {
	useShiftableNode(t)
	return &loneShop{world: newWorld(t, seed), home: t.TempDir(), drive: filepath.Join(t.TempDir(), "drive"), backupModel: newBackupModel()}
}

// end stops the shop's nodes, and reports a panic as a failure. It must be deferred.
func (s *loneShop) end() {
	if failure := recover(); failure != nil {
		s.t.Errorf("seed %d: %v\n\n%s\n\n%s", s.seed, failure, strings.Join(s.steps, "\n"), debug.Stack())
	}
	s.stopNodes()
}

// liveAlone runs the first limit steps of a seed, or all of them.
func liveAlone(t *testing.T, seed uint64, limit int) {
	s := newLoneShop(t, seed)
	defer s.end()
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
	t.Logf("seed %d: %d records in good backups, %v", seed, len(s.backedUp), s.done)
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
	a := s.account()
	defer a.Close()
	noError(a.ChooseProfile())
	service := shoptest.NewShop(must(core.Open(a)))
	defer service.Close()
	if s.smallDrive != nil {
		service.OwnBackup.Drive = s.smallDrive
	}
	work(service)
	service.Service.CopyWrites(s.t.Context())
	service.Syncer.BackUp(s.t.Context())
	if status := service.OwnBackup.Inspect(); status.Problem == "" && !status.Unsent {
		require(!s.unplugged, "a backup is reported without its drive")
		s.noteBackup(status.BackedUp)
		for _, r := range recordsIn(service.Book) {
			s.backedUp[r] = true
		}
	}
}

func (s *loneShop) chooseFolder() {
	s.run(func(service *shoptest.Shop) { noError(service.OwnBackup.SetFolder(s.t.Context(), s.drive)) })
}

func (s *loneShop) execute(service *shoptest.Shop, p *planning.Plan) (outbox.Outcome, error) {
	return service.Outbox.Execute(s.t.Context(), outbox.Operation{Plan: planning.Planned(p), Decide: outbox.AcceptAll})
}

func (s *loneShop) planStone(service *shoptest.Shop) *planning.Plan {
	label := business.Label{Stock: fmt.Sprint("A-", s.next())}
	return must(service.Registry.PlanRegistration(s.t.Context(), registry.Registration{Goods: apitest.Stone(), Label: label}))
}

func (s *loneShop) registerStone(service *shoptest.Shop) stock.Target {
	return stock.Target{Item: must(s.execute(service, s.planStone(service))).Results[0].Item}
}

func (s *loneShop) sell() {
	s.run(func(service *shoptest.Shop) {
		stone := s.registerStone(service)
		sale := retail.Sale{Customer: fmt.Sprint("Customer ", s.serial), Price: money.Stored(fmt.Sprint(10_000+s.serial, " EUR"))}
		must(s.execute(service, must(service.Retail.PlanSale(s.t.Context(), stone, sale))))
	})
}

// buy registers a stone, and files its invoice.
func (s *loneShop) buy() { s.buyWith(contentOf(fmt.Sprint("invoice ", s.next()))) }

func (s *loneShop) buyWith(invoice []byte) {
	s.run(func(service *shoptest.Shop) {
		stone := s.registerStone(service)
		file := book.File{Name: fmt.Sprintf("invoice-%d.txt", s.serial), Data: invoice}
		sum := sha256.Sum256(invoice)
		must(s.execute(service, must(service.Documents.PlanDocument(s.t.Context(), stone, origin.Document{
			Kind: custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, SHA256: sum[:], File: &file,
			Claims: []string{"origin"}, Countries: "BW", Issuer: "Example Issuer", Number: fmt.Sprint(s.serial),
		}))))
	})
}

// pay notes a payment for the last sale. That changes only the book, and so needs no node.
func (s *loneShop) pay() {
	s.run(func(service *shoptest.Shop) {
		sales := must(service.Book.Trades(book.Sales))
		payment := book.Payment{At: service.Now(), Means: "card", Amount: money.Stored("10 EUR"), Note: fmt.Sprint("payment ", s.next())}
		noError(service.Book.Update(func(tx *book.Tx) error {
			tx.AddPayment(sales[len(sales)-1].Event, payment)
			return nil
		}))
	})
}

// backupStatus returns the status as it is at the end of a command.
func (s *loneShop) backupStatus() (status backup.Status) {
	s.run(func(service *shoptest.Shop) {
		service.Syncer.BackUp(s.t.Context())
		status = service.OwnBackup.Inspect()
	})
	return status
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
	wentOnWithoutDrive := stop != nil && !recovers && s.unplugged
	s.plug(true)
	if stop != nil && recovers {
		s.restore()
	}
	if wentOnWithoutDrive {
		s.acceptBackupsDatedAhead()
	}
	for range 12 {
		s.sell()
	}
}

// acceptBackupsDatedAhead goes on once more. A shop that went on without its drive has accepted only backups up to the
// date of its last one, so a backup from a wrong year rightly stops it again.
func (s *loneShop) acceptBackupsDatedAhead() {
	s.run(func(service *shoptest.Shop) {
		isDatedAhead := func(g backup.Generation) bool { return g.Made.After(service.Now()) }
		if _, stop := service.Signer(); fault.CodeOf(stop) == backup.Newer && slices.ContainsFunc(s.goodBackups(), isDatedAhead) {
			must(service.OwnBackup.GoOn(s.t.Context()))
		}
	})
}

func (s *loneShop) recoverFrom(path string) (*enroll.Recovered, error) {
	a := s.account()
	defer a.Close()
	request := enroll.RecoveryRequest{Sheet: s.sheet, Backup: path, Key: keyOptions, Today: a.Now().Format(time.DateOnly)}
	plan, err := enroll.PlanRecovery(s.t.Context(), a, request)
	if err != nil {
		return nil, err
	}
	return plan.Commit(s.t.Context(), enroll.Approval{})
}

// restore recovers from the folder. That must bring back all of the last backup that is good and can be worked with,
// and name whatever else the folder has.
func (s *loneShop) restore() {
	usable := filter(s.goodBackups(), func(g backup.Generation) bool { return !s.datedAhead[g.Made.UnixMilli()] })
	result := must(s.recoverFrom(s.drive))
	s.isLedgerAhead = false
	require(result.RestoredFrom == usable[0].Path, "restored %s, but the last backup is %s", result.RestoredFrom, usable[0].Path)
	s.run(func(service *shoptest.Shop) {
		restored := recordsIn(service.Book)
		for _, r := range s.recordsOf(usable[0]) {
			require(slices.Contains(restored, r), "the %v of the backup is not restored", r)
		}
		named := namedIn(result)
		for r := range s.restorable() {
			require(slices.Contains(restored, r) || named.has(r), "the %v is neither restored nor named in %+v", r, named)
		}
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
