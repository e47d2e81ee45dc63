package shop

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
)

// Unsettled describes the requests that are pending or were refused late, the disputes that have ended lately, and
// the shipments that need attention. It asks no node.
func (s *Service) Unsettled() ([]string, error) {
	return collect(s.core.Outbox.Unsettled, s.core.Syncer.RulingNotices, s.Shipping.ShipmentNotices, s.Shipping.AmendmentNotices)
}

// Warnings says what concerns the business itself rather than an item. It asks a node.
// With an error, it returns the warnings that it could find.
func (s *Service) Warnings(ctx context.Context) ([]business.Warning, error) {
	members, err := s.Client.RecentMembers(ctx)
	if err != nil {
		return nil, err
	}
	if len(members.Recoveries) > 0 { // the book may not know yet what the recovery has lost
		if err := s.Sync(ctx); err != nil {
			return nil, err
		}
	}
	ofFeatures, featuresErr := collect(s.Recovery.LossWarnings, s.Retail.QueueWarnings, s.Received.Warnings,
		s.Registry.KeptWarnings, func() ([]business.Warning, error) { return s.Supplier.LeftWarnings(ctx) })
	all, err := s.core.Warnings(ctx, members, ofFeatures)
	if err != nil {
		return all, err
	}
	return all, featuresErr
}

// collect joins the results of all sources, so that a source that fails hides no other. It returns the first error.
func collect[T any](sources ...func() ([]T, error)) (all []T, firstErr error) {
	for _, source := range sources {
		found, err := source()
		all = append(all, found...)
		if firstErr == nil {
			firstErr = err
		}
	}
	return all, firstErr
}
