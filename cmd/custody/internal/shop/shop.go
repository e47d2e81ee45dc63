// Package shop joins the core with all features. It is the only place that does, so front ends
// and tests get the same hooks.
//
// Each folder below it is one kind of work, such as retail or shipping, and package request has the one way from a
// front end to that work. Of the client's other folders, the group may import value, files, local, paper and core.
package shop

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/proposals"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stocktake"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
)

// Service is one business at work, as front ends see it.
type Service struct {
	front
	Features

	core *core.Core
}

// Features has a service for each kind of work.
type Features struct {
	Workshop     *workshop.Service
	Retail       *retail.Service
	Trades       *retail.Trades
	Payments     *retail.Payments
	Returns      *retail.Returns
	Screening    *screening.Service
	Shipping     *shipping.Service
	Shipments    *shipping.Shipments
	Receiving    *shipping.Receiving
	Memos        *shipping.Memos
	ShipmentMail *shipping.Mail
	ShipmentSync *shipping.Syncer
	Recovery     *lostentries.Service
	Registry     *registry.Service
	Reports      *registry.Reports
	Purchases    *origin.Purchases
	Documents    *origin.Documents
	Supplier     *origin.Suppliers
	Papers       *papers.Service
	Oversight    *oversight.Service
	Till         *till.Service
	Stocktake    *stocktake.Service
	Intake       *stockimport.Service
	Received     *transfer.Service
	Relay        *relay.Service
	Proposals    *proposals.Service
	Undo         *undo.Service
}

// Open returns the service of an account's party, as core.Open describes it. The caller closes it.
func Open(a *account.Account) (*Service, error) {
	core, err := core.Open(a)
	if err != nil {
		return nil, err
	}
	return New(core), nil
}

// New adds the features to a core that has none yet.
func New(core *core.Core) *Service {
	s := &Service{core: core}
	s.Workshop = workshop.New(core)
	s.Trades = retail.NewTrades(core)
	s.Payments = retail.NewPayments(core, s.Trades)
	s.Returns = retail.NewReturns(core, s.Workshop)
	s.Retail = retail.New(core, s.Workshop, s.Trades)
	s.Screening = screening.New(core)
	s.Shipments = shipping.NewShipments(core, s.Trades)
	s.ShipmentMail = shipping.NewMail(core, s.Shipments)
	s.Shipping = shipping.New(core, s.Shipments, s.Workshop, s.Retail)
	s.Receiving = shipping.NewReceiving(core, s.Shipments, s.ShipmentMail, s.Workshop, s.Trades, s.Screening)
	s.Memos = shipping.NewMemos(core, s.Shipments, s.ShipmentMail, s.Shipping, s.Receiving, s.Retail, s.Trades)
	s.ShipmentSync = shipping.NewSyncer(core, s.Shipments, s.ShipmentMail, s.Memos, s.Workshop)
	s.Recovery = lostentries.New(core, s.Shipments, s.Shipping, s.Receiving)
	s.Documents = origin.NewDocuments(core)
	s.Purchases = origin.NewPurchases(core)
	s.Supplier = origin.NewSuppliers(core, s.Purchases)
	s.Received = transfer.New(core, s.Supplier, s.Purchases)
	s.Reports = registry.NewReports(core)
	s.Registry = registry.New(core, s.Received)
	s.Papers = papers.New(core, s.Supplier, s.Shipments, s.Screening)
	s.Oversight = oversight.New(core, s.Trades)
	s.Till = till.New(core, s.Retail, s.Trades, s.Payments, s.Returns)
	s.Stocktake = stocktake.New(core)
	s.Proposals = proposals.New(core, s.Registry, s.ShipmentMail, s.Supplier)
	s.Intake = stockimport.New(core, s.Registry, s.Proposals, s.Received, s.Retail)
	s.Relay = relay.New(core, s.Supplier, s.Shipments, s.ShipmentMail, s.Papers, s.Proposals)
	s.ShipmentMail.TakeOther = s.takeLetter
	s.Undo = undo.New(core, s.Registry, s.Trades, s.Returns, s.Workshop)
	core.Connect(s.hooks())
	s.front = frontOf(core)
	return s
}

// hooks are the ways back from the core to the features.
func (s *Service) hooks() core.Hooks {
	return core.Hooks{
		SyncCopy:       s.SyncCopy,
		WaitingSales:   s.Trades.SalesInBrief,
		CorrectOffered: s.Shipments.CorrectOffered,
		StoreEnclosure: shipping.StoreManifest,
		AfterCommit:    s.afterCommit,
	}
}

// Close closes the book. Every change is on disk already.
func (s *Service) Close() error { return s.core.Close() }

// WaitingProfiles is transfer.Waiting for a move to this business.
func (s *Service) WaitingProfiles(a *account.Account) []string { return transfer.Waiting(a, s.core) }

// CarryFrom is transfer.Run for a move to this business.
func (s *Service) CarryFrom(
	ctx context.Context, a *account.Account, from *Service, approve func(transfer.Report) error,
) (transfer.Report, error) {
	return transfer.Run(ctx, a, from.core, s.core, approve)
}
