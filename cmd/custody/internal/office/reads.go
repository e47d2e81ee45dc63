package office

import (
	"cmp"
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/readlist"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reads returns who read beyond their own trade at the association's node.
func (s *Service) Reads(ctx context.Context, q readlist.Query) (*readlist.List, error) {
	o, err := enroll.OpenOfficeByLogin(ctx, s.Account, s.Client)
	if fault.CodeOf(err) == account.NoAssociation {
		return nil, fault.New(account.NoAssociation, "", "only an association's governance key can see its node's record of reads")
	}
	if err != nil {
		return nil, err
	}
	defer o.Close()
	list, err := readlist.Read(q, func(day string) (*custodyv1.ListReadsResponse, error) { return o.Reads(ctx, day) })
	if err != nil {
		return nil, err
	}
	list.Node, list.Association = o.Node().ID, o.Node().Association
	list.NameAssociations(s.Client.Members())
	name := s.namer(ctx)
	for _, day := range list.Days {
		for _, row := range day.Reads {
			if party, err := ledger.ParsePartyID(row.Reader); err == nil {
				row.ReaderName = cmp.Or(row.ReaderName, name(party))
			}
		}
	}
	return list, nil
}
