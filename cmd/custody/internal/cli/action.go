package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/ledger"
)

// Action is the command line's side of a shop.Action: its flags, its questions and its result.
type Action struct {
	BuildOn
	Yes      bool
	Openings string
	// Prefer decides between items that fit one name.
	Prefer []dealer.State
	// Scripted is the sentence that scripts know, with %s for the item's id; empty for a new command.
	Scripted func(*dealer.Action) string
	// Recorded, if set, may add to the result before it is printed.
	Recorded func(*dealer.Done, *Written)
}

// AddFlags adds --yes and --wait.
func (c *Action) AddFlags(a *App, cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVarP(&c.Yes, "yes", "y", false, "do not ask, not even about a report number that another item has too")
	a.RecordsOne(cmd)
	return cmd
}

// Prepare makes the action for one item.
type Prepare func(*dealer.Service, dealer.Target) (*dealer.Action, error)

// Run prepares an action for each item before it signs the first.
func (c *Action) Run(ctx context.Context, a *App, items []string, prepare Prepare) error {
	var actions []*dealer.Action
	for _, item := range items {
		t, err := c.target(a, item, c.Prefer...)
		if err != nil {
			return err
		}
		s, err := a.OwnShop()
		if err != nil {
			return err
		}
		action, err := prepare(s, t)
		if err != nil {
			return err
		}
		if action.Obstacle != nil && !a.OldScript() { // a script gets the ledger's own reason
			return action.Obstacle
		}
		actions = append(actions, action)
	}
	for _, action := range actions {
		if err := c.Perform(ctx, a, action); err != nil {
			return err
		}
	}
	return nil
}

// Perform asks what has to be asked, signs and prints.
func (c *Action) Perform(ctx context.Context, a *App, action *dealer.Action) error {
	s, err := a.Shop()
	if err != nil {
		return err
	}
	if err := c.confirm(a, action); err != nil {
		return err
	}
	r := &performed{Duplicates: action.Duplicates, Exposed: action.Exposed, brief: !a.ShowsIDs()}
	done, err := s.SignWith(ctx, action, func(event ledger.SignedEvent, openings []book.Opening) (receipt ledger.Receipt, err error) {
		if path := OpeningsFile(c.Openings); path != "" && len(openings) > 0 {
			if err := book.AppendOpenings(path, openings); err != nil {
				return receipt, err
			}
		}
		if r.Written, err = a.Record(ctx, s.Client, event, ""); err != nil {
			return receipt, err
		}
		return ledger.Receipt{Event: event.ID(), Index: r.Index}, nil
	})
	if err != nil {
		return err
	}
	r.Item, r.Done = done.Item.String(), done.Text
	if !r.brief && c.Scripted != nil {
		r.Done = strings.Replace(c.Scripted(action), "%s", r.Item, 1)
	}
	if action.Separates != "" {
		r.NewItem = &Separated{Item: ledger.NewItemID(done.Receipt.Event, 0).String(), Is: action.Separates}
	}
	if c.Recorded != nil {
		c.Recorded(done, r.Written)
	}
	if action.Irreversible && a.OldScript() && !c.Yes && a.Output != "json" {
		a.Warn(fmt.Errorf("a terminal would have asked %q; say --yes to do without this warning", action.Question))
	}
	return a.Print(r)
}

func (c *Action) confirm(a *App, action *dealer.Action) error {
	var doubts []string
	for _, d := range action.Duplicates {
		doubts = append(doubts, d.Text)
	}
	switch {
	case a.Interactive() && !c.Yes:
		if doubts != nil || action.Irreversible || action.Exposed != "" {
			return a.Confirm(strings.Join(append(doubts, action.Question), "\n"))
		}
	case doubts != nil && !c.Yes && !a.OldScript():
		return &ExitError{Code: ExitLocal, Err: errors.New(strings.Join(doubts, " ")), Hint: "Nothing was signed. Check the stone against its report; say --yes to go on all the same."}
	}
	for _, doubt := range doubts {
		a.Warn(errors.New(doubt))
	}
	return nil
}

type performed struct {
	*Written
	Duplicates []dealer.Duplicate `json:"duplicates,omitempty"`
	Exposed    string             `json:"nodes_see,omitempty"`
	brief      bool
}

func (r *performed) Text(w io.Writer) {
	if r.brief && r.NewItem == nil && r.Final == nil {
		fmt.Fprintln(w, r.Done)
		return
	}
	r.Written.Text(w)
	if !r.brief && !strings.Contains(r.Done, r.Item) {
		fmt.Fprintf(w, "  item   %s\n", r.Item)
	}
}
