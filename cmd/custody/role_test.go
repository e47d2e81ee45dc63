//go:build unix

package main

import (
	"crypto/rand"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A dealer's program may be old or altered, so the clerk's program checks the role itself.
func TestClerkRefusesUninvitedAuditor(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	office := newOffice(t)
	letter := sure(enroll.ReadInvitation(office.types("custody party invite")))
	content, _, err := enroll.NewRequest(client.AdmissionConfig{
		Ledger: letter.Ledger, Association: ledger.NewPartyID(letter.Governance.ID()), Governance: letter.Governance,
		Applicant: client.Applicant{Scopes: ledger.ScopesAll, Country: "US", Role: custodyv1.Role_ROLE_AUDITOR},
		Now:       time.Now(), Random: rand.Reader,
	}, "Rival Example", sure(sign.GenerateKey(rand.Reader)), sure(sign.GenerateKey(rand.Reader)))
	sure(0, err)
	node := sure(client.NewJoinNode(client.JoinConfig{TLSKey: letter.TLSKey, Addresses: letter.Addresses}))
	defer node.Close()
	var random [client.JoinRandomBytes]byte
	sure(node.Bind(t.Context(), letter.Code[:], client.JoinCommitment(content, random)))
	sure(0, node.Use(t.Context(), letter.Code[:], content, random))

	office.types("custody party requests", "Rival Example, US, auditor", "cannot be admitted")
	office.start("custody party admit 1 --role auditor --yes").ends(1, "asks for the role auditor")

	office.write("rival.request", string(content))
	office.start("custody party admit rival.request --yes").ends(1, "all trade", "appointed this auditor.*: => no", "nothing was signed")
}
