// Package request carries out what a person or a program asks for, in the same way for every front end:
//
//	what was typed → Request → one method of a feature → preview or outcome → the front end's words
//
// Most requests are one plan or batch, and go through Perform:
//
//	outcome, err := request.Perform(ctx, s, terms, func() (request.Request, error) {
//		ring, err := lookUp("R-1")
//		return request.Of(workshop.Weighing{Mass: mass}, ring), err
//	})
//
// Sell, ImportList, ImportDeclaration and AskSupplier take several steps, and so have functions of their own.
package request

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
)

// Request is a typed request with the goods that it is about. It is only data.
type Request struct {
	what  any // one of Typed
	goods []stock.Target
	// Batch is the request's plan. It is nil before Preview.
	Batch *planning.Batch
}

// Of returns a request. A request that is about one item is planned once for each of the goods, and signed as a whole.
func Of[T Typed](what T, goods ...stock.Target) Request { return Request{what: what, goods: goods} }

// On returns the same request for some goods.
func (r Request) On(goods ...stock.Target) Request { return Request{what: r.what, goods: goods} }

// Signing returns the request to sign plans that a person has reviewed already, such as a draft's.
func Signing(plans []*planning.Plan, err error) (Request, error) {
	batch, err := planning.Several(plans, err)
	return Request{Batch: batch}, err
}

// Preview plans a request, for a front end that has to ask about the plan before the request is complete. Perform signs
// the previewed plan. If an answer changes the request, the front end makes a new one.
func (r Request) Preview(ctx context.Context, s *shop.Service) (_ Request, err error) {
	if r.Batch == nil {
		r.Batch, err = r.plan(ctx, s)
	}
	return r, err
}

// Perform plans a request, has its warnings decided, and records it; see outbox.Outbox.Execute.
//
// It gets the request from read, and only when it needs it: a repeat is answered without looking up a name, and the
// stock number of a lot is looked up while the lot is locked. So read may be called never, or several times.
func Perform(ctx context.Context, s *shop.Service, terms outbox.Terms, read func() (Request, error)) (outbox.Outcome, error) {
	return s.Execute(ctx, outbox.Operation{Terms: terms, Plan: func() (*planning.Batch, error) {
		r, err := read()
		if err != nil {
			return nil, err
		}
		r, err = r.Preview(ctx, s)
		return r.Batch, err
	}})
}
