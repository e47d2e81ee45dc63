package papers

import (
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Settings are what a business says on its papers, beside its letterhead.
type Settings struct {
	// InvoiceText stands at the foot of new invoices and memos.
	InvoiceText string `json:"invoice_text,omitempty"`
	// Role is what a business on its own calls itself, in place of the role that it started with.
	Role string `json:"stated_role,omitempty"`
	// Wordings replace the statements of forms.
	Wordings map[tradeform.Kind]string `json:"wordings,omitempty"`
}

// SettingsChange changes the Settings that it has. An empty text removes a setting.
// Errors are at the fields invoice-text, role, form and wording.
type SettingsChange struct {
	InvoiceText, Role *string
	Wordings          map[tradeform.Kind]string
}

// Settings returns the present settings.
func (s *Service) Settings() (settings Settings, err error) {
	if settings.InvoiceText, err = s.book.InvoiceTextOn(time.Time{}); err != nil {
		return Settings{}, err
	}
	if s.core.IsSelfKept() { // once a business has joined, its association has recorded its role
		if settings.Role, err = book.StatedRole.Get(s.book, book.NoKey{}); err != nil {
			return Settings{}, err
		}
	}
	notes, err := book.FormWording.All(s.book)
	if err != nil {
		return Settings{}, err
	}
	settings.Wordings = map[tradeform.Kind]string{}
	for _, kind := range tradeform.Kinds {
		if text := notes[string(kind)]; text != "" {
			settings.Wordings[kind] = text
		}
	}
	return settings, nil
}

// ChangeSettings checks the whole change, and then stores it.
func (s *Service) ChangeSettings(change SettingsChange) error {
	var notes []book.Note
	for kind, text := range change.Wordings {
		if !slices.Contains(tradeform.Kinds, kind) {
			return fault.New(fault.Invalid, "form", "there is no form %.40q; expected one of %v", kind, tradeform.Kinds)
		}
		if err := words.CheckField("wording", text); err != nil {
			return fault.At("wording", err)
		}
		notes = append(notes, book.FormWording.Note(string(kind), words.Paragraphs(text)))
	}
	if change.Role != nil {
		role, err := s.parseRole(*change.Role)
		if err != nil {
			return err
		}
		notes = append(notes, book.StatedRole.Note(book.NoKey{}, role))
	}
	if change.InvoiceText != nil {
		if err := words.CheckField("invoice-text", *change.InvoiceText); err != nil {
			return fault.At("invoice-text", err)
		}
		if err := s.book.SetInvoiceText(s.core.Now(), words.Paragraphs(*change.InvoiceText)); err != nil {
			return err
		}
	}
	return s.core.WriteNotes(notes...)
}

// parseRole returns "" for the role that the ledger already has, which needs no statement.
func (s *Service) parseRole(text string) (string, error) {
	if !s.core.IsSelfKept() {
		return "", fault.New(fault.Invalid, "role",
			"your association recorded your role when it admitted you; only a business on its own can state another one")
	}
	role, err := declaration.ParseRole(text)
	if err != nil || role == s.core.OwnRole() {
		return "", err
	}
	return telling.Declared(role), nil
}

// addSettings gives a declaration the stated role, and the wordings of the statements that its destination may need.
func (s *Service) addSettings(own *declaration.Declarant) error {
	settings, err := s.Settings()
	if err != nil {
		return err
	}
	own.Role = settings.Role
	for _, kind := range tradeform.Kinds {
		mayApply := kind.Destination() != "" && (own.For == "" || kind.Destination() == string(own.For))
		if text := settings.Wordings[kind]; text != "" && mayApply {
			own.Wordings = append(own.Wordings, declaration.Wording{Kind: string(kind), Text: validText(text)})
		}
	}
	return nil
}
