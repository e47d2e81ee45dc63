package shoplives

import (
	"context"
	crand "crypto/rand"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

const (
	passphrase     = "made up"
	timeout        = time.Minute
	offlineTimeout = 20 * time.Millisecond
)

var keyOptions = enroll.KeyOptions{WorkFactor: 2, Passphrase: []byte(passphrase)}

// world is one life.
type world struct {
	t      *testing.T
	seed   uint64
	random *rand.Rand
	host   *host
	shops  []*firm
	serial int
	steps  []string
	done   map[string]int
}

// shop is a business.
type firm struct {
	*world
	model
	letter    string
	party     ledger.PartyID
	sheet     enroll.RecoverySheet
	computers []*computer // that may write, oldest first
	reader    *computer   // may be nil
	removed   []*computer // oldest first
	rekeyed   bool        // since the node's last backup
	lists     []string    // the rows that it has imported
}

// computer is a settings folder, and the program if that is running.
type computer struct {
	*shoptest.Shop // nil unless it runs
	*firm
	name      string
	home      string
	key       sign.KeyID
	witnesses []*computer // of its removal

	account *account.Account
	ctx     context.Context
	cancel  context.CancelFunc
	fuse    int // if positive, the program is killed after so many packets of its next request
}

func newWorld(t *testing.T, seed uint64) *world {
	return &world{t: t, seed: seed, done: map[string]int{}, random: rand.New(rand.NewPCG(seed, 0))}
}

func (w *world) next() int {
	w.serial++
	return w.serial
}

func (w *world) coin() bool { return w.random.IntN(2) == 0 }

func (w *world) online() bool { return w.host.running != nil }

func (c *computer) log(format string, args ...any) {
	c.steps = append(c.steps, "     "+c.name+": "+fmt.Sprintf(format, args...))
}

func newAccount(home string) *account.Account {
	env := map[string]string{account.HomeVariable: home, "CUSTODY_AGENT": "off"}
	return &account.Account{
		Now: time.Now, Random: crand.Reader, Timeout: timeout,
		Env:    func(name string) string { return env[name] },
		Prompt: func(string) ([]byte, error) { return []byte(passphrase), nil },
	}
}

func (w *world) found() {
	w.host = newHost(w.t, shoptest.IsConfidential(int(w.seed%2)))
	clerk := w.host.clerk()
	defer clerk.Close()
	for _, letter := range []string{"A", "B", "C"} {
		s := &firm{world: w, letter: letter, model: newModel()}
		w.shops = append(w.shops, s)
		first := s.join(clerk)
		s.computers = []*computer{first, first.invite("all")}
	}
	w.backUpNode()
}

func (w *world) backUpNode() {
	w.host.backUp()
	for _, s := range w.shops {
		s.rekeyed = false
	}
}

func (s *firm) join(clerk *account.Account) *computer {
	ctx := s.t.Context()
	c := s.newComputer()
	a := newAccount(c.home)
	defer a.Close()
	request := enroll.InviteRequest{Members: []enroll.Member{{Name: "Example Shop " + s.letter, Country: "BE"}}, Days: 1}
	link := must(must(enroll.PlanInvitations(ctx, clerk, request)).Commit(ctx, enroll.Approval{}))[0].Link
	plan := must(enroll.PlanJoin(ctx, a, enroll.JoinRequest{Invitation: must(enroll.ReadInvitation(link))}))
	join := must(plan.Commit(enroll.Applicant{Name: plan.Name, Country: plan.Country, Key: keyOptions}))
	s.sheet = *must(join.Prepare())
	noError(join.SheetShown(""))
	status := must(join.Send(ctx))
	office := must(enroll.OpenOffice(ctx, clerk))
	defer office.Close()
	admission := must(office.PlanAdmission(ctx, status.Name, enroll.AdmissionOptions{Words: status.Words}))
	must(admission.Commit(ctx, enroll.Approval{}))
	must(join.Send(ctx))
	s.party = must(a.OwnParty())
	return c
}

func (s *firm) newComputer() *computer {
	c := &computer{firm: s, name: fmt.Sprint(s.letter, s.next()), home: s.t.TempDir()}
	s.t.Cleanup(c.quit)
	return c
}

// all returns the shop's present computers.
func (s *firm) all() []*computer {
	return filter(append(slices.Clone(s.computers), s.reader), func(c *computer) bool { return c != nil })
}

func (c *computer) sibling() *computer { return c.computers[1-slices.Index(c.computers, c)] }

// partner returns a computer of another business.
func (c *computer) partner() *computer {
	return pick(c.world, pick(c.world, filter(c.shops, func(s *firm) bool { return s != c.firm })).computers)
}

// open starts the program, unless it runs.
func (c *computer) open() *computer {
	if c.Shop != nil {
		return c
	}
	c.account = newAccount(c.home)
	if !c.online() {
		c.account.Timeout = offlineTimeout
	}
	noError(c.account.ChooseProfile())
	c.key = must(c.account.OpenKey()).Private.Public().ID()
	c.ctx, c.cancel = context.WithCancel(c.t.Context())
	c.Shop = shoptest.NewShop(must(core.Open(c.account)))
	return c
}

func (c *computer) quit() {
	if c.Shop == nil {
		return
	}
	if c.ctx.Err() == nil {
		c.account.Remember(c.ctx)
	}
	c.cancel()
	c.account.Close()
	c.Book.Close()
	c.Shop = nil
}

// restoreHost restores the node from its backup. Without the record of a recovery, a running program would take the
// restored ledger for a second history, so its user restarts it.
func (w *world) restoreHost(withRecord bool) {
	w.host.restore(withRecord)
	for _, s := range w.shops {
		for _, c := range s.all() {
			if !withRecord && c.Shop != nil {
				c.quit()
				c.open()
			}
		}
	}
}

func (w *world) quitAll() {
	for _, s := range w.shops {
		for _, c := range s.all() {
			c.quit()
		}
	}
}

// look syncs as a command does before it reads.
func (c *computer) look() *computer {
	if c.open(); c.online() {
		noError(c.Sync(c.ctx))
	}
	return c
}

// syncBook is 'custody book sync', which has no time limit.
func (c *computer) syncBook() {
	c.open()
	noError(c.SyncBook(c.ctx))
	if must(c.Book.Unsent()) && c != c.reader {
		noError(c.Syncer.BookSyncer().Sync(c.ctx))
	}
}

var errKilled = errors.New("killed")

// request runs what changes the book or the ledger, and ends as a command does. A killed program reaches neither its
// book nor the node again, and acknowledges nothing.
func (c *computer) request(send func()) {
	c.host.relay.arm(c.fuse, func() {
		c.Book.Close()
		c.cancel()
	})
	defer func() {
		if c.host.relay.arm(0, nil); c.ctx.Err() != nil {
			_ = recover()
			panic(errKilled)
		}
	}()
	if send(); c.online() {
		c.Service.CopyWrites(c.ctx)
		c.Syncer.BackUp(c.ctx)
	}
}

func (c *computer) tryCommit(p *planning.Plan) ([]*outbox.Result, error) {
	done, err := c.Outbox.Execute(c.ctx, outbox.Operation{Plan: planning.Planned(p), Decide: outbox.AcceptAll, LedgerJudges: true})
	return done.Results, err
}

func (c *computer) commit(p *planning.Plan, err error) (result *outbox.Result) {
	c.log("%s", must(p, err).Question)
	c.request(func() { result = must(c.tryCommit(p))[0] })
	return result
}

func (c *computer) commitShipment(p *shipping.ShipmentPlan, err error) (result outbox.Outcome) {
	c.log("%s", must(p, err).Question)
	plan := func() (*planning.Batch, error) { return shipping.OfShipment(p, nil) }
	c.request(func() { result = must(c.Outbox.Execute(c.ctx, outbox.Operation{Plan: plan, Decide: outbox.AcceptAll})) })
	return result
}
