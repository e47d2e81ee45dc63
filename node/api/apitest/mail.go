package apitest

import (
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
)

// MailDir returns the folder of a node's mailbox. Dealers are members of association 0, so their mail is at node 0.
func (w *World) MailDir(node int) string { return filepath.Join(w.mailRoot, nodeNames[node]) }

// LoseMail deletes everything in a node's mailbox, as a lost disk does. The node may be running.
func (w *World) LoseMail(node int) {
	if err := os.RemoveAll(w.MailDir(node)); err != nil {
		w.TB.Fatal(err)
	}
}

// Mail returns a mailbox on a node's folder. Each server starts with one that has the default limits; set
// api.Config.Mail to another one, or to nil for a node without a mailbox.
func (w *World) Mail(node int, limits mailbox.Limits) *api.Mail {
	return &api.Mail{
		Store:       mailbox.New(mailbox.Config{Dir: w.MailDir(node), Limits: limits}),
		Association: func() ledger.PartyID { return w.Genesis.Associations[node].AssociationID() },
	}
}
