package office

import (
	"cmp"
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/internal/readlist"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reads returns who read beyond their own trade at the association's node.
func (s *Service) Reads(ctx context.Context, q readlist.Query) (*readlist.List, error) {
	o, err := enroll.OpenOfficeByLogin(ctx, s.Account, s.Client)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	list, err := readlist.Read(q, func(day string) (*custodyv1.ListReadsResponse, error) { return o.Reads(ctx, day) })
	if err != nil {
		return nil, err
	}
	name := s.namer(ctx)
	for _, day := range list.Days {
		for _, row := range day.Reads {
			if party, err := ledger.ParsePartyID(row.Reader); err == nil {
				association, _ := s.Client.Members().Association(row.Reader)
				row.ReaderName = cmp.Or(row.ReaderName, association.Name, name(party))
			}
		}
	}
	return list, nil
}
