package association

import (
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// form is an operation as the page offers it.
type form struct {
	Name, Title, Note, Button string
	Fields                    []site.Field

	run func(*task) error
	// complete adds the choices that depend on the ledger. It may be nil.
	complete func(*visit, *site.Filled) error
}

var keyForms = []*form{
	{Name: "unlock", Title: "Unlock the key", Button: "Continue", run: logInOffice},
	{Name: "lock", Title: "Lock the key", Button: "Lock it", run: (*task).LockKey, Note: "The next signature will need your passphrase."},
}

func allForms() []*form {
	return slices.Concat(requestForms, voteForms, decisionForms, draftForms, lossForms, keyForms)
}

// blank returns the form that the address names.
func (v *visit) blank() (*form, site.Filled, error) {
	if v.R.PathValue("form") == "lock" && v.InSSHAgent() {
		return nil, site.Filled{}, errLockTheAgent
	}
	for _, f := range allForms() {
		if f.Name == v.R.PathValue("form") {
			return f, v.Blank(site.Form{Name: f.Name, Title: f.Title, Note: f.Note, Button: f.Button, Fields: f.Fields}), nil
		}
	}
	return nil, site.Filled{}, site.ErrNoPage
}

func (v *visit) showForm() error {
	form, f, err := v.blank()
	if err != nil {
		return err
	}
	v.Prefill(&f)
	if form.complete != nil {
		if err := form.complete(v, &f); err != nil {
			return err
		}
	}
	return v.Render("form", f.Title, f)
}

// logInOffice renews the login. An association's key is not kept open.
func logInOffice(t *task) error {
	_, err := t.RetryPassphrase(func() (business.Signer, error) {
		key, err := t.Account.OpenKey()
		if err == nil {
			_, _, err = t.Account.Login(t.Shop.Client.LedgerID(), key)
		}
		return business.Signer{}, err
	})()
	if err == nil {
		t.Text = "This page can read the ledger again."
	}
	return err
}

// offerAssociations gives the fields that name another association their choices, and drops them if there is none.
func offerAssociations(v *visit, f *site.Filled) error {
	members, err := v.Shop.Client.AskMembers(v.R.Context())
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(account.AssociationNames(members), func(name string) bool { return name == v.desk.association.Name })
	if len(others) == 0 && f.Name == "expel" {
		return errors.New("yours is the only association of this ledger")
	}
	offer(f, "association", others)
	return nil
}

// offer sets the choices of a field in a copy of the form. Without choices the field is left out.
func offer(f *site.Filled, name string, choices []string) {
	f.Fields = slices.Clone(f.Fields)
	at := slices.IndexFunc(f.Fields, func(field site.Field) bool { return field.Name == name })
	switch {
	case at < 0:
	case len(choices) == 0:
		f.Fields = slices.Delete(f.Fields, at, at+1)
	case len(choices) == 1:
		f.Fields[at].Choices = choices
	default:
		f.Fields[at].Choices = append([]string{""}, choices...)
	}
}
