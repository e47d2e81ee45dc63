package association

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

var lossForms = []*form{
	{Name: "record-again", Title: "Record a lost entry again", Button: site.LookAgain, run: decideAgain, Fields: []site.Field{site.LossID}},
	{Name: "dismiss-loss", Title: "Take a lost entry off the list", Button: site.LookAgain,
		run: dropLoss, Fields: []site.Field{site.LossID}},
}

// recoverySections returns the recent recoveries of the ledger, and the association's entries that they lost.
// If the ledger cannot be compared with the book, it returns the losses that were found before, and the error.
func (d *desk) recoverySections(ctx context.Context) ([]*inboxSection, error) {
	checkErr := d.service.Shop.LossCheck.CheckLedger(ctx)
	recovered := &inboxSection{Title: "The ledger was recovered", Alarm: true}
	for _, at := range d.service.Shop.RecentRecoveries() {
		recovered.add(at, "The ledger began anew by a recovery prepared at "+telling.Moment(at)+", and may have lost its last entries. "+
			"Open proposals have ended. This inbox lists the lost decisions, admissions and votes that this computer recorded. "+
			"Check those of other computers yourself, and tell your members to open their inboxes: a removed computer may work again.")
	}
	if checkErr != nil && len(recovered.Lines) > 0 {
		recovered.add("", "The list of lost entries could not be brought up to date just now.")
	}
	lost := &inboxSection{Title: "Lost entries", Waits: true, Alarm: true}
	losses, err := d.service.Shop.Recovery.Losses()
	for _, l := range losses {
		if l.Joint {
			l.Needs = ""
		}
		text := words.Join(" ", "No longer in force:", d.lossText(l)+".", l.Needs)
		lost.Lines = append(lost.Lines, inboxLine{l.Event, text, l})
	}
	return []*inboxSection{recovered, lost}, cmp.Or(err, checkErr)
}

func (d *desk) lossText(l lostentries.Loss) string {
	return telling.Capital(d.service.Shop.Named(strings.TrimPrefix(l.Text, "Countersign: ")))
}

// loss returns the form's lost entry, and a review that names it.
func (t *task) loss() (l lostentries.Loss, r site.Review, err error) {
	event := site.Parsed(t, "event", ledger.ParseEventID)
	losses, err := t.Shop.Recovery.Losses()
	if err != nil {
		return l, r, err
	}
	at := slices.IndexFunc(losses, func(l lostentries.Loss) bool { return l.Event == event })
	if at < 0 {
		return l, r, fault.New(fault.Invalid, "", "this entry is not missing any more, so nothing needs to be done")
	}
	r.Facts.Add("Lost entry", t.desk.lossText(losses[at]))
	return losses[at], r, nil
}

func decideAgain(t *task) error {
	l, r, err := t.loss()
	if err != nil {
		return err
	}
	r.Lead = "Record this again?"
	if l.Joint {
		r.Lines = []string{"The other association must sign it again. You can follow that under To sign."}
	}
	err = t.decide(site.BackLink{}, r, func(ledger.PartyID) (*planning.Plan, error) {
		return t.Shop.Recovery.PlanJointAgain(t.Ctx, l.Event)
	})
	if err != nil || !l.Joint {
		return err
	}
	return t.Shop.Recovery.DismissLoss(l.Event) // the inbox has its draft from now on
}

func dropLoss(t *task) error {
	l, r, err := t.loss()
	if err != nil {
		return err
	}
	r.Lead, r.Button = "Take this off the list? It then stays without effect.", "Take it off the list"
	if err := t.Agree(r); err != nil {
		return err
	}
	t.Text = "It is off the list."
	return t.Shop.Recovery.DismissLoss(l.Event)
}
