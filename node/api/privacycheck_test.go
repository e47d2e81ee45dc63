package api_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// privacyReader is a business that tries every read call, and compares the replies with its entitlement.
type privacyReader struct {
	*entitlement
	story *privacyStory
	actor *play.Actor
	conn  *grpc.ClientConn
	links map[ledger.ItemID]string

	summaries map[summaryKey]readSummary
}

// readReply is everything that a node sent in one call.
type readReply struct {
	messages []proto.Message
	status   *status.Status
	wire     []byte // the messages and the status, encoded
}

// readAll makes every read call.
func (r *privacyReader) readAll() {
	s := r.story
	key := r.actor.Key.Public().ID()
	q := question{party: r.party[:], key: key[:], last: s.events[len(s.events)-1].index}
	q.earlier = s.events[s.sampler.IntN(len(s.events))].index
	for _, party := range s.trade.cast.Parties {
		q.parties = append(q.parties, party.ID[:])
	}
	for _, id := range s.trade.ledger.Order {
		q.items = append(q.items, id[:])
		request := &custodyv1.GetItemRequest{Item: id[:]}
		reply := r.call(custodyv1.LedgerService_GetItem_FullMethodName, request)
		if reply.status.Code() == codes.OK {
			q.seen = append(q.seen, id[:])
		} else if r.mustSee(id, s.states) {
			s.fail("%s does not see %s, which it has or had: %v", r.actor.Name, s.itemName(id), reply.status)
		}
	}
	for _, method := range s.methods {
		if method.once != nil {
			r.ask(method.name, method.once(q))
		}
		if method.aboutEvent != nil {
			earlier := s.events[s.sampler.IntN(len(s.events))]
			for _, q.event = range []recordedEvent{s.events[len(s.events)-1], earlier} {
				r.ask(method.name, method.aboutEvent(q))
			}
		}
		if method.aboutItem != nil {
			r.askAboutItems(method, q)
		}
	}
}

// askAboutItems demands that each item that the reader may not see gets the very replies of one that does not exist.
func (r *privacyReader) askAboutItems(method readMethod, q question) {
	about := func(id ledger.ItemID) []readReply {
		q.item = id[:]
		q.link = r.link(id)
		return r.ask(method.name, method.aboutItem(q))
	}
	absent := about(absentItem)
	for _, id := range r.story.trade.ledger.Order {
		replies := about(id)
		if _, maySee := r.stateUntil[id]; maySee {
			continue
		}
		for i, reply := range replies {
			sameMessages := slices.EqualFunc(reply.messages, absent[i].messages, proto.Equal)
			if !sameMessages || reply.status.String() != absent[i].status.String() {
				r.story.fail("%s tells %s that %s exists: %v %v", method.name, r.actor.Name, r.story.itemName(id), reply.status, reply.messages)
			}
		}
	}
}

func (r *privacyReader) link(id ledger.ItemID) string {
	if r.links[id] == "" {
		link := ledger.ShareLink{Item: id, Expires: uint32(time.Now().Add(time.Hour).Unix())}
		token, err := link.Sign(r.story.Ledger, r.actor.Key)
		r.story.check(err)
		r.links[id] = token
	}
	return r.links[id]
}

// ask sends requests, and fails the test if a reply shows too much.
func (r *privacyReader) ask(method string, requests []proto.Message) (replies []readReply) {
	for _, request := range requests {
		reply := r.call(method, request)
		if err := r.judge(request, reply); err != nil {
			r.story.fail("%s, asked by %s about %v: %v", method, r.actor.Name, r.story.itemsIn(request), err)
		}
		replies = append(replies, reply)
	}
	return replies
}

func (r *privacyReader) call(method string, request proto.Message) (reply readReply) {
	s := r.story
	s.tally.calls++
	stream, err := r.conn.NewStream(s.t.Context(), &grpc.StreamDesc{ServerStreams: true}, method)
	s.check(err)
	if err := stream.SendMsg(request); !errors.Is(err, io.EOF) { // after io.EOF, RecvMsg has the refusal
		s.check(err)
	}
	s.check(stream.CloseSend())
	for {
		message := answerOf(method)
		err := stream.RecvMsg(message)
		if errors.Is(err, io.EOF) {
			return reply
		}
		if err != nil {
			reply.status = status.Convert(err)
			reply.wire = append(reply.wire, r.story.encode(reply.status.Proto())...)
			return reply
		}
		reply.messages = append(reply.messages, message)
		reply.wire = append(reply.wire, r.story.encode(message)...)
	}
}

// judge returns what is wrong with a reply.
func (r *privacyReader) judge(request proto.Message, reply readReply) error {
	code := reply.status.Code()
	summaries, _ := request.(*custodyv1.GetSummariesRequest)
	failsBatch := len(summaries.GetItems()) > 0 && code != codes.OK
	if failsBatch || code == codes.Internal || code == codes.Unknown {
		return reply.status.Err()
	}
	if endorsement, ok := request.(*custodyv1.GetEndorsementRequest); ok && code == codes.OK {
		return r.judgeEndorsement(endorsement, reply.messages[0].(*custodyv1.GetEndorsementResponse))
	}
	if len(summaries.GetCutOffs()) > 0 {
		return errors.Join(r.judgeCutOffs(summaries.CutOffs[0], reply), r.judgeBytes(reply.wire))
	}
	for _, message := range reply.messages {
		if err := r.judgeStates(message); err != nil {
			return err
		}
	}
	return r.judgeBytes(reply.wire)
}

// judgeCutOffs checks that summaries are as of the named entry, and only of goods that the reader had then.
func (r *privacyReader) judgeCutOffs(cutOff uint64, reply readReply) error {
	for _, message := range reply.messages {
		for _, statement := range message.(*custodyv1.GetSummariesResponse).Summaries {
			summary, err := signed.Parse(statement.Payload)
			if err != nil {
				return err
			}
			if summary.CutOff != cutOff || !r.hadAt[itemAt{summary.Item, cutOff}] {
				return fmt.Errorf("for entry %d it describes %s as of entry %d, without the party having had it then",
					cutOff, r.story.itemName(summary.Item), summary.CutOff)
			}
		}
	}
	return nil
}

// judgeBytes looks for entries and ids in a reply, whatever field or file holds them.
func (r *privacyReader) judgeBytes(wire []byte) error {
	s := r.story
	for _, event := range s.events {
		if !r.entries[event.index] && len(event.Touches()) > 0 && bytes.Contains(wire, event.signature) {
			return fmt.Errorf("it shows entry %d", event.index)
		}
	}
	for _, id := range s.trade.ledger.Order {
		if !r.itemIDs[id] && bytes.Contains(wire, id[:]) {
			return fmt.Errorf("it names %s", s.itemName(id))
		}
	}
	for _, party := range s.trade.cast.Parties {
		if s.confidential && !r.partyIDs[party.ID] && bytes.Contains(wire, party.ID[:]) {
			return fmt.Errorf("it names %s", party.Name)
		}
	}
	return nil
}

// judgeStates checks that a message describes items only as of entries that the reader may see.
func (r *privacyReader) judgeStates(message proto.Message) error {
	var views []*custodyv1.ItemView
	var problems []error
	switch m := message.(type) {
	case *custodyv1.GetItemResponse:
		views = append(views, m.Item)
		problems = append(problems, r.judgeState(ledger.ItemID(m.Item.Item), m.AsOfIndex))
	case *custodyv1.ListItemsResponse:
		views = m.Items
	case *custodyv1.TraceResponse:
		for _, traced := range m.Items {
			views = append(views, traced.Item)
		}
	case *custodyv1.ListChangedResponse:
		for _, id := range m.Items {
			problems = append(problems, r.judgeState(ledger.ItemID(id), 0))
		}
	case *custodyv1.GetSummariesResponse:
		for _, statement := range m.Summaries {
			summary, err := signed.Parse(statement.Payload)
			if err != nil {
				return err
			}
			problems = append(problems, r.judgeState(summary.Item, summary.CutOff), r.judgeRevised(summary))
		}
	}
	for _, view := range views {
		problems = append(problems, r.judgeState(ledger.ItemID(view.Item), view.LastIndex))
	}
	return errors.Join(problems...)
}

func (r *privacyReader) judgeState(id ledger.ItemID, asOf uint64) error {
	until, maySee := r.stateUntil[id]
	if !maySee {
		return fmt.Errorf("it describes %s, which the party never had", r.story.itemName(id))
	}
	if asOf > until {
		return fmt.Errorf("it describes %s as of entry %d, but the party's part ended with entry %d", r.story.itemName(id), asOf, until)
	}
	return nil
}

// judgeEndorsement checks that the reader is called unrelated to all goods that it may not see.
func (r *privacyReader) judgeEndorsement(request *custodyv1.GetEndorsementRequest, response *custodyv1.GetEndorsementResponse) error {
	run, err := contract.RunOf(request.Declaration)
	if err != nil {
		return err
	}
	_, relations, err := run.Parse(response.Endorsement.Payload)
	if err != nil {
		return err
	}
	for i, goods := range run.Goods {
		if _, maySee := r.stateUntil[goods.Item]; !maySee && relations[i] != signed.Unrelated {
			return fmt.Errorf("it relates the party to %s", r.story.itemName(goods.Item))
		}
	}
	return nil
}
