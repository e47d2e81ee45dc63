package shop

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

var letterheadForms = []*form{
	{Name: "business", Title: "Letterhead", Button: "Save", run: saveLetterhead, fit: fitLetterhead,
		Note: "Your papers show this. Invoices and memos of earlier days keep the text that they had. Nothing is signed.",
		Fields: []site.Field{
			{Name: "name", Label: "Name of your business", Wide: true}, {Name: "address", Label: "Address", Wide: true},
			{Name: "telephone", Label: "Telephone"},
			{Name: "invoice-text", Label: "Text at the foot of invoices and memos, such as a warranty", Type: "paragraphs", Wide: true},
		}},
	{Name: "wording", Title: "Wording of statements", Button: "Save", run: saveWordings, fit: fitWordings, Fields: wordingFields(),
		Note: "Paste the text that your customs broker asks for. New papers then have that text, marked as your own, " +
			"and do not say DRAFT. An empty field keeps the built-in text."},
}

func fitLetterhead(v *visit, f *filled) error {
	own, err := v.Shop.Settings.Letterhead()
	if err != nil {
		return err
	}
	settings, err := v.Shop.Papers.Settings()
	if err != nil {
		return err
	}
	f.Values = map[string]string{
		"name": own.Name, "address": own.Address, "telephone": own.Telephone,
		"invoice-text": settings.InvoiceText, "role": settings.Role,
	}
	if v.Shop.IsSelfKept() {
		f.Fields = append(slices.Clip(f.Fields), site.Field{
			Name: "role", Label: "Your role on declarations", Wide: true, Choices: append([]string{""}, declaration.Roles...),
			Names: map[string]string{"": words.Join(": ", "as you started", words.Of(v.Shop.OwnRole()))},
		})
	}
	return nil
}

func saveLetterhead(t *task) error {
	settings, err := t.Shop.Papers.Settings()
	if err != nil {
		return err
	}
	var change papers.SettingsChange
	invoiceText := t.Values["invoice-text"]
	if invoiceText != settings.InvoiceText {
		change.InvoiceText = &invoiceText
	}
	if t.Shop.IsSelfKept() {
		change.Role = new(t.Values["role"])
	}
	if err := t.Shop.Papers.ChangeSettings(change); err != nil {
		return err
	}
	own, err := t.Shop.Settings.SetLetterhead(book.Business{
		Name: t.Values["name"], Address: t.Values["address"], Telephone: t.Values["telephone"],
	})
	t.Text = words.Join("\n", own.Name, own.Address, own.Telephone, invoiceText)
	return err
}

func wordingFields() (fields []site.Field) {
	for _, kind := range tradeform.Kinds {
		fields = append(fields, site.Field{Name: string(kind), Label: kind.Title(), Type: "paragraphs", Wide: true})
	}
	return fields
}

func fitWordings(v *visit, f *filled) error {
	settings, err := v.Shop.Papers.Settings()
	if err != nil {
		return err
	}
	f.Values = map[string]string{}
	for kind, text := range settings.Wordings {
		f.Values[string(kind)] = text
	}
	return nil
}

func saveWordings(t *task) error {
	wordings := map[tradeform.Kind]string{}
	for _, kind := range tradeform.Kinds {
		wordings[kind] = t.Values[string(kind)]
	}
	if err := t.Shop.Papers.ChangeSettings(papers.SettingsChange{Wordings: wordings}); err != nil {
		return err
	}
	t.Text = "Your wording is saved. Declare the goods again to get a document with it."
	return nil
}
