package api

import (
	"context"
	"net"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/grpc/peer"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// readTextBytesMax bounds a name or a subject in the record of reads.
const readTextBytesMax = 80

// oversightKey is the context key of guardedStream.oversight, in the calls of associations.
type oversightKey struct{}

// noteAnswer puts an answer into the record of reads if its caller sees more than its own trade. Every answer of every
// method passes here before it is sent, so a new method is recorded without further code.
func (s *guardedStream) noteAnswer(answer any) {
	if s.guard.config.Reads == nil || !s.method.showsTrade() {
		return
	}
	c := callerOf(s.ctx)
	privileged := c.kind == access.Reader || s.method.followers || s.oversight.Load()
	if !privileged || asksForOwnList(s.request, c.party) {
		return
	}
	read := describeRequest(s.request)
	switch a := answer.(type) {
	case *custodyv1.EntriesResponse:
		read.From = a.From
		read.To = a.From + uint64(len(a.Entries))
	case *custodyv1.WatchResponse:
		read.From = a.Entry.GetIndex()
		read.To = read.From + 1
	case *custodyv1.FetchResponse:
		if len(a.Entries) == 0 {
			return // an idle follower asks every second
		}
		read.To = read.From + uint64(len(a.Entries))
	}
	s.guard.noteRead(s.ctx, c, read)
}

func (m method) showsTrade() bool {
	switch m.shows {
	case access.Public, access.Self, access.Requests, access.Mail:
		return false
	}
	return true
}

// noteRead records a privileged read. A public method calls noteRead itself where it tells some callers more.
func (g *guard) noteRead(ctx context.Context, c caller, read readlog.Read) {
	if g.config.Reads != nil {
		read.Reader = g.readerOf(ctx, c)
		g.config.Reads.Note(read)
	}
}

// readerOf names a privileged caller.
func (g *guard) readerOf(ctx context.Context, c caller) readlog.Reader {
	if c.unchecked != nil { // it needed no login, but may have shown one
		c = caller{}
		if shown := connectionOf(ctx); shown != nil && shown.contact.Load() != nil {
			c = shown.contact.Load().caller
		}
	}
	switch {
	case c.follower.Kind != "":
		return c.follower
	case c.association:
		return readlog.Reader{Kind: readlog.Association, ID: c.party.String()}
	case c.kind == access.Reader && c.party != ledger.PartyID{}:
		return readlog.Reader{Kind: readlog.Auditor, ID: c.party.String()}
	case c.kind == access.Reader:
		listed, _ := g.config.Readers.Reader(LoginKey(ctx))
		return readlog.Reader{Kind: readlog.Listed, ID: ledger.KeyIDText(LoginKey(ctx)), Name: recordText(listed.Name)}
	case overSocket(ctx):
		return readlog.Reader{Kind: readlog.Operator}
	case g.fromOperator(ctx):
		return readlog.Reader{Kind: readlog.Local}
	}
	return readlog.Reader{Kind: readlog.Public}
}

// overSocket reports whether a call came over the node's Unix socket.
func overSocket(ctx context.Context) bool {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return false
	}
	_, ok = p.Addr.(*net.UnixAddr)
	return ok
}

// recordText makes somebody's text fit for the record: printable, and at most readTextBytesMax bytes long in JSON.
func recordText(text string) string {
	const cutMark = "…"
	var kept strings.Builder
	room := readTextBytesMax - len(cutMark)
	for _, r := range text {
		if !unicode.IsPrint(r) {
			r = '?'
		}
		room -= utf8.RuneLen(r)
		if r == '"' || r == '\\' {
			room-- // JSON escapes these two
		}
		if room < 0 {
			return kept.String() + cutMark
		}
		kept.WriteRune(r)
	}
	return kept.String()
}
