package api_test

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/office/memberlog"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// listedReader is a list with one reader.
type listedReader api.Reader

func (r listedReader) Reader(id sign.KeyID) (api.Reader, bool) {
	return api.Reader(r), id == r.Public.ID()
}
func (listedReader) Version() uint64 { return 1 }

// An auditor on the list of readers gets the log, and no method of the services with the association's own records.
// Reads that are open on the node's machine add nothing to that.
func TestListedAuditorGetsNoOwnRecords(t *testing.T) {
	m := newOfficeMarket(t)
	serve := func(isAuditor, localReads bool) *grpc.ClientConn {
		members, err := memberlog.Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		m.server = m.Serve(0, m.Backend, func(c *api.Config) {
			c.Readers = listedReader{Public: m.reader.Public(), Name: "Example Audit", Staff: !isAuditor}
			c.LocalReads, c.Association, c.Members = localReads, m.Association(0).Party, members
			c.Joining, c.Operations = custodyv1.UnimplementedJoinServiceServer{}, struct{ api.Operations }{}
			c.Reads = readlog.New(t.TempDir(), m.Now, slog.New(slog.DiscardHandler))
		})
		return m.as(t, "reader")
	}
	refusal := func(conn *grpc.ClientConn, method string, request proto.Message) string {
		stream, err := conn.NewStream(t.Context(), &grpc.StreamDesc{ServerStreams: true}, "/"+method)
		if err != nil {
			t.Fatal(err)
		}
		_ = stream.SendMsg(request) // a refusal may come first, and RecvMsg reports it
		if err := stream.RecvMsg(new(emptypb.Empty)); err != nil {
			return problemOf(t, err).reason
		}
		return ""
	}

	const activity = "custody.v1.OperationsService/ListMemberActivity"
	if got := refusal(serve(false, false), activity, new(emptypb.Empty)); got != "" {
		t.Errorf("a member of the staff has no access: %s", got)
	}
	forInvited := []string{"GetInvitation", "BindInvitation", "UseInvitation"} // they need an invitation's secret, and no login
	for _, localReads := range []bool{false, true} {
		conn := serve(true, localReads)
		if got := refusal(conn, "custody.v1.AuditService/Entries", &custodyv1.EntriesRequest{To: 2}); got != "" {
			t.Errorf("the auditor does not get the log: %s", got)
		}
		for _, service := range []grpc.ServiceDesc{custodyv1.OperationsService_ServiceDesc, custodyv1.JoinService_ServiceDesc, custodyv1.MailService_ServiceDesc} {
			var methods []string
			for _, method := range service.Methods {
				methods = append(methods, method.MethodName)
			}
			for _, stream := range service.Streams {
				methods = append(methods, stream.StreamName)
			}
			for _, method := range methods {
				if slices.Contains(forInvited, method) {
					continue
				}
				if got := refusal(conn, fmt.Sprint(service.ServiceName, "/", method), new(emptypb.Empty)); got != string(contract.ReasonNotPermitted) {
					t.Errorf("%s with local reads %t: %q, want a refusal", method, localReads, got)
				}
			}
		}
	}
}
