package dealer

import (
	"context"
	"encoding/json"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Front ends get the core only as these interfaces, so they can neither build a plan nor write to the book.

// Goods looks goods up.
type Goods interface {
	Stock(q Query) (*Stock, error)
	Matching(q Query) (lines []*Line, err error)
	Table(q TableQuery) (*Table, error)
	Listed(ctx context.Context, of ledger.PartyID, lists []client.ItemQuery, q Query) (*Stock, error)
	Inbox() (notices []Notice, err error)
	Arrivals() ([]Arrival, error)
	Number(terminal int, notices []Notice, drafts ...*PostedDraft) error
	Item(id ledger.ItemID) (*Line, error)
	Look(ctx context.Context, view *custodyv1.ItemView) (*Line, []Duplicate, error)
	Scanned(text string) (*Line, error)
	ResolveItem(ctx context.Context, text string, prefer ...State) (ledger.ItemID, error)
	WhileLotsRest(ctx context.Context, read func() error) error
	ResolveTarget(ctx context.Context, terminal int, text string, prefer ...State) (t Target, err error)
	Describe(lines ...*Line) error
	Described(lines []*Line) ([]*Line, error)
	WithParts(item book.Copy, depth int) *Fetched
	SummariesOf(rows []*book.Row) (map[ledger.ItemID]*ItemSummary, error)
	FreshSummary(ctx context.Context, entries func(*proof.Summarized) bool, item ledger.ItemID) (*proof.Summarized, error)
	AddRecord(l *Line, r *proof.Summarized) error
	Advisories(ctx context.Context, item ledger.ItemID, party ledger.PartyID) ([]Advised, error)
	Claims(ctx context.Context, text string) (found []Duplicate, err error)
	TradesOf(item ledger.ItemID, kind book.TradeKind) ([]book.Trade, error)
	InheritedPurchase(item ledger.ItemID) (*book.Trade, error)
	Owns(v *custodyv1.ItemView) bool
	IsCustomers(v *custodyv1.ItemView) bool
	Watch() Watch
	MarkWaitingSales(lines ...*Line) error
	MetalUnit() format.MetalUnit
	SpecsIn(l *Line, tag telling.Tag) string
	StoneIn(l *Line, tag telling.Tag) string
	GemNames(item book.Copy) format.GemNames
}

// Naming says what the business calls things.
type Naming interface {
	ItemName(id ledger.ItemID) string
	ShortID(id ledger.ItemID) string
	PartyName(id ledger.PartyID) string
	Contacts() map[ledger.PartyID]string
	Names() map[ledger.PartyID]string
	Named(text string) string
	PartnersNamed(text string) string
	Locale() format.Locale
	Explain(ctx context.Context, item ledger.ItemID, err error) error
	ExplainLoss(item ledger.ItemID, err error) error
	Reader() words.Reader
}

// Syncing keeps the book level with the ledger and with its backups, and says what went wrong.
type Syncing interface {
	Sync(ctx context.Context) error
	SyncLedger(ctx context.Context) error
	SyncSummaries(ctx context.Context) error
	Synced() uint64
	SyncBook(ctx context.Context) error
	BackUp(ctx context.Context)
	BookStatus() (backup.SyncStatus, error)
	BookSyncer() *backup.Syncer
	OwnBackupWarnings() []Warning
	RulingNotices() (notices []string, err error)
	RecentRecoveries() (times []uint64)
	MissingSales() ([]*Line, error)
	IsSelfKept() bool
	OwnRole() custodyv1.Role
}

// Recording carries out plans, and makes the changes that need none.
type Recording interface {
	Execute(ctx context.Context, op Operation) (Outcome, error)
	KeepResult(key RequestKey, result json.RawMessage) error
	KeptResult(ctx context.Context, key RequestKey) (json.RawMessage, error)
	BeginAction(ctx context.Context, kind book.ActionKind, title string) (context.Context, *book.Action)
	MayPost() bool
	RecordedEvent(ctx context.Context, id ledger.EventID) (*ledger.Event, error)
	Involves(ctx context.Context, entry client.Entry) (bool, error)
	CheckLabel(item ledger.ItemID, l Label) error
	SetLabel(item ledger.ItemID, l Label) error
	MarkHandled(items ...ledger.ItemID) error
	DismissReworded() error
	CheckNotCarried(items ...ledger.ItemID) error
}
