package shop

import (
	"bytes"
	"context"
	"html/template"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/client"
)

// formsByScope lists the forms that cannot be signed without a scope.
var formsByScope = map[ledger.Scopes]string{
	ledger.ScopeRegister: "add import void fix record-kept adopt-proposal amend-to-answer take-back come-back set-outside",
	ledger.ScopeReceive:  "receive decline answer-shipment repair take-back come-back set-outside",
	ledger.ScopeHandOver: "sell record-sale to-vendor to-refiner memo send credit return to-setter border shipment-border missing found hand-back",

	ledger.ScopePassTitle:  "sell record-sale to-vendor to-refiner send memo-sold credit",
	ledger.ScopeTransform:  "assemble replace-stone size take-apart cut-length melt rework take reweigh set-outside",
	ledger.ScopeAttest:     "document answer use-standing file-finding amend-to-answer",
	ledger.ScopeAdminister: "invite-computer admit-computer remove-computer",
}

// checkForm fails if a key with the scopes cannot sign a form.
func checkForm(has ledger.Scopes, name string) error {
	var needed ledger.Scopes
	for scope, names := range formsByScope {
		if slices.Contains(strings.Fields(names), name) {
			needed |= scope
		}
	}
	if name == "import" && has&ledger.ScopeAttest != 0 { // it takes suppliers' answers too
		return nil
	}
	if has == ledger.ScopeRead && !forReaders(name) {
		needed = ledger.ScopesAll
	}
	return business.CheckScopes(has, needed)
}

// forReaders reports whether a read-only computer may use a form.
func forReaders(name string) bool {
	f := formNamed(name)
	return f == nil || f.paper || f.effect == reads ||
		slices.Contains([]string{"share", "origins", "lock", "unlock", "record-again", "dismiss-loss", "witness"}, name)
}

// offer decides which forms a page has.
type offer struct {
	scopes   ledger.Scopes
	selfKept bool
	replaced bool // by a restore, so the records can only be read
}

// formsWithOthers take somebody else on the ledger.
const formsWithOthers = "share contact notices witness countersign close-draft open-shipment answer-shipment receive decline " +
	"invite-computer admit-computer remove-computer"

func (s *server) offer() offer {
	return offer{scopes: s.scopes(), selfKept: s.Shop.IsSelfKept(), replaced: s.Account.CheckInUse() != nil}
}

func (o offer) check(form string) error {
	if o.selfKept && slices.Contains(strings.Fields(formsWithOthers), form) {
		return business.ErrSelfKept
	}
	if o.replaced && !forReaders(form) && form != "use-again" {
		return fault.New(book.Replaced, "", "a restore has replaced these records")
	}
	return checkForm(o.scopes, form)
}

// scopeFuncs lets pages leave out what is not offered.
func scopeFuncs(o offer) template.FuncMap {
	return template.FuncMap{
		"may":      func(name string) bool { return o.check(name) == nil },
		"selfKept": func() bool { return o.selfKept },
		"replaced": func() bool { return o.replaced },
		"notice":   func() string { return selfkept.Notice },
		"actions": func(l *stock.Item) []*form {
			return slices.DeleteFunc(actionsFor(l), func(f *form) bool { return o.check(f.Name) != nil })
		},
	}
}

func (s *server) scopes() ledger.Scopes { return ledger.Scopes(s.keyScopes.Load()) }

// learnScopes asks a node what this computer's key may sign, which never changes. Until one answers, all is offered.
func (s *server) learnScopes(ctx context.Context) {
	key, err := s.Account.KeyFile()
	if err != nil || s.scopes() != 0 {
		return
	}
	if s.Shop.Mail != nil && s.Shop.Mail.SavedScopes() == ledger.ScopeRead {
		s.keyScopes.Store(uint32(ledger.ScopeRead))
		return
	}
	ctx, cancel := context.WithTimeout(ctx, site.NodePatience)
	defer cancel()
	own, _ := s.Shop.Client.GetParty(ctx, s.Shop.Party, client.Stale)
	id := key.Public.ID()
	for _, k := range own.GetParty().GetKeys() {
		if bytes.Equal(k.KeyId, id[:]) {
			s.keyScopes.Store(k.Scopes)
		}
	}
}
