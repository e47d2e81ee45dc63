package api

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract/login"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// contactEvery is how often the login of a busy connection is noted.
const contactEvery = time.Minute

// contact is whose login a connection showed. It serves the node's records, and grants nothing.
type contact struct {
	at     time.Time
	caller caller // a stranger if the login is not valid
}

// noteContact finds out whose login a call shows, even if the call needs none or will be refused, and notes the
// program of an own member. It never waits for a leader.
func (g *guard) noteContact(ctx context.Context, shown *connection, now time.Time) {
	if shown.claim == nil || g.config.Reads == nil && g.config.Members == nil {
		return
	}
	if last := shown.contact.Load(); last != nil && now.Sub(last.at) < contactEvery {
		return
	}
	found, sponsored := g.ownerOf(ctx, shown.claim)
	if sponsored && g.config.Members != nil {
		g.config.Members.NoteContact(found.party, &custodyv1.MemberProgram{
			KeyId: shown.claim.Key[:], ThirdParty: !isOwnProgram(ctx), Release: announcedRelease(ctx),
			RulesVersion: announcedRules(ctx), ContactMs: uint64(now.UnixMilli()),
		})
	}
	shown.contact.Store(&contact{at: now, caller: found})
}

// ownerOf verifies a login against this node's state, and reports whether the node's association sponsors its party.
func (g *guard) ownerOf(ctx context.Context, claim *login.Claim) (found caller, sponsored bool) {
	if claim.Ledger != g.config.Ledger || loginEnded(claim) != nil {
		return caller{}, false
	}
	if claim.Party == (ledger.PartyID{}) {
		found, _ = g.judgeClaim(ctx, claim) // a refused login is a stranger's
		return found, false
	}
	snapshot, err := g.reader.read(ctx, stale)
	if err != nil {
		return caller{}, false
	}
	defer snapshot.Close()
	found, f := callerWithKey(snapshot, claim.Party, claim.Key, claim.Verify)
	if f != nil {
		return caller{}, false
	}
	party, _ := snapshot.Party(found.party)
	if party.Role == custodyv1.Role_ROLE_AUDITOR {
		found.kind = access.Reader
	}
	return found, sponsors(g.config.Association(), party)
}

// sponsors reports whether an association sponsors a party, and has not suspended the party.
func sponsors(association ledger.PartyID, party rules.Party) bool {
	return slices.Contains(party.Memberships, rules.Membership{Association: association})
}

var releaseInUserAgent = regexp.MustCompile(`^custody/v?(\d[\w.+-]{0,63})( |$)`)

// announcedRelease returns the release of custody that a caller names, or "". Early releases name none, and some
// builds call themselves "development" or version 0.0.0.
func announcedRelease(ctx context.Context) string {
	match := releaseInUserAgent.FindStringSubmatch(cmp.Or(metadata.ValueFromIncomingContext(ctx, "user-agent")...))
	if match == nil || strings.HasPrefix(match[1], "0.0.0") {
		return ""
	}
	return match[1]
}

// isOwnProgram reports whether the caller is custody or custodyd.
func isOwnProgram(ctx context.Context) bool {
	return slices.ContainsFunc(metadata.ValueFromIncomingContext(ctx, "user-agent"), func(agent string) bool {
		product, _, _ := strings.Cut(agent, " ")
		name, _, _ := strings.Cut(product, "/")
		return name == "custody" || name == "custodyd"
	})
}
