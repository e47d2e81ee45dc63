package web

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/association"
	shoppage "github.com/custodyledger/custodyledger/cmd/custody/internal/web/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// newPage opens the page that fits an account. It uses the account's prompt only now; later the page asks for the passphrase.
func (h *host) newPage(a *account.Account) (*site.Server, error) {
	if err := association.CheckJoined(h.ctx, a); err != nil {
		return nil, err
	}
	isAssociation := association.ActsForOne(a)
	service, err := shop.Open(a)
	if err != nil {
		return nil, err
	}
	if stop := service.OwnBackup.Check(); fault.CodeOf(stop) == backup.BookDamaged && !service.Storage.Absent() {
		return nil, errors.Join(stop, service.Close()) // any screen might fail, and the first page offers the backup
	}
	var page site.Page
	if !isAssociation {
		page, err = shoppage.Open(h.ctx, a, service, h.reopen)
		isAssociation = err == nil && service.MayPost() // it has joined since this computer last asked
	}
	if isAssociation {
		page, err = association.Open(h.ctx, a, service)
	}
	if err != nil {
		return nil, errors.Join(err, service.Close())
	}
	a.Prompt = account.NoPrompt
	a.CloseKey()
	return site.NewServer(h.ctx, &h.gate, a, service, page), nil
}

// reopen replaces a shop's page by an association's, once the ledger names its party as one.
func (h *host) reopen(s *site.Server) {
	h.start.mu.Lock()
	defer h.start.mu.Unlock()
	if h.ctx.Err() != nil || h.currentPage() != s {
		return
	}
	genesis, _, err := s.Account.Genesis()
	if err == nil {
		err = s.Account.KeepMembers(genesis, s.Shop.Client.Members())
	}
	next := s.Account.Fork(account.NoPrompt)
	if err != nil || !association.ActsForOne(next) || h.openPage(next) != nil {
		next.Close()
		s.SetProblem("This key now acts for an association. Quit, and start the app again.")
	}
}
