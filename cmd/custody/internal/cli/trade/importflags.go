package trade

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type importFlags struct {
	bought boughtFlags

	nature      custodyv1.Nature
	material    custodyv1.Material
	stage       custodyv1.Stage
	species     string
	acquisition custodyv1.Acquisition
	basis       custodyv1.MassBasis

	currency, separator, encoding, sheet string
	columns, ignore, answers, updates    []string
	mapping, saveMapping                 string
	record                               []string
	onBadLine, onDoubt                   string
	journal, openings, items             string
	check, yes, rows, askAgain, blank    bool

	customer string
	declarationFlags

	weighs, metalUnit, metal string
	confirm                  bool
	review, edits            string
	mapped                   dialog.Answers // from --mapping alone
}

func (f *importFlags) add(cmd *cobra.Command) {
	s := cmd.Flags()
	s.BoolVar(&f.check, "check", false, "only show what is understood; nothing is signed or sent")
	s.BoolVar(&f.rows, "rows", false, "show every row and column as it is understood, and every error, change and assumption")
	s.BoolVarP(&f.yes, "yes", "y", false, "ask nothing, and use the answers given for the last list with these headers")
	s.BoolVar(&f.askAgain, "ask-again", false, "do not use the answers given for the last list with these headers")
	s.BoolVar(&f.blank, "blank", false, "import nothing, and write LIST as a new, empty .xlsx workbook with fixed columns for you to fill in")
	s.StringVar(&f.currency, "currency", "", "of prices that do not say it, such as USD")
	s.BoolVar(&f.confirm, "confirm-materials", false, "sign the materials that --check shows as read from names and descriptions")
	s.StringVar(&f.review, "review", "", "only check, and write each row's materials to a new .xlsx `file` for you to edit")
	s.StringVar(&f.edits, "edits", "", "`file` from --review: use its materials, edited or not")
	s.StringVar(&f.weighs, "weight-is", "", "what a column called just \"weight\" weighs: gross, metal, fine, stones or shipping")
	s.StringVar(&f.metalUnit, "metal-unit", "", "`unit` of pieces and metal where the list names none: g, dwt, ozt or kg")
	s.StringVar(&f.metal, "metal", "", "of lines that do not say it, such as gold or 'gold 585'")
	s.StringVar(&f.sheet, "sheet", "", "`name` of the sheet to read, or all")
	s.StringVar(&f.separator, "separator", "", "what separates the columns, \"tab\" for a tab; default: found out")
	cli.EncodingFlag(cmd, &f.encoding)
	s.StringArrayVar(&f.columns, "column", nil, "`NAME=HEADER`: what a column means, as in 'carat=Net Wt'")
	s.StringArrayVar(&f.ignore, "ignore-column", nil, "`HEADER` of a column that is neither read nor kept")
	s.StringArrayVar(&f.answers, "answer", nil, "`KEY=VALUE`: the answer to a question that the list raises, as in 'origin:SL=Sri Lanka'")
	s.StringVar(&f.saveMapping, "save-mapping", "", "`file` to write all answers to, as JSON")
	s.StringVar(&f.mapping, "mapping", "", "`file` of answers that --save-mapping wrote")
	s.StringSliceVar(&f.updates, "update", nil, "`kinds` of changes to apply to known goods: correct, reweigh, price, number, or all")
	s.StringSliceVar(&f.record, "record", nil,
		"`how` to record rows that differ: correction, delivery, addition or nothing, and sale for missing goods; for one row as in P-6=delivery")
	s.StringVar(&f.onDoubt, "on-doubt", "", "what a row is that may be known goods: same, new or skip; default: ask")
	s.StringVar(&f.onBadLine, "on-bad-line", "refuse", "refuse: send nothing at all; skip: send the good lines")
	s.StringVar(&f.items, "items", "", "`file` to write line, stock number and item id to, as CSV")
	s.StringVar(&f.journal, "journal", "", "journal `file` of an earlier version to take into the private book; default: those beside the list")
	s.StringVar(&f.customer, "customer", "", "`name` of the customer that sent a request; default: the one in its title")
	f.declarationFlags.add(cmd)
	f.bought.add(cmd, " for all lines")
	cli.OpeningsFlag(cmd, &f.openings)
	cli.Choice(cmd, &f.nature, "nature", "of lines that do not say it")
	cli.Choice(cmd, &f.material, "material", "of lines that do not say it (default diamond)")
	s.StringVar(&f.species, "species", "", "kind of stone of lines that do not say it, such as sapphire")
	cli.Choice(cmd, &f.stage, "stage", "of lines that do not say it (default polished)")
	cli.Choice(cmd, &f.acquisition, "acquired", "how the goods came to you, for lines that do not say it (default stock-before-joining)")
	cli.Choice(cmd, &f.basis, "basis", "how the mass was found, for lines that do not say it (default stated)")
}

func (f *importFlags) validate() error {
	if f.separator == "tab" {
		f.separator = "\t"
	}
	f.check = f.check || f.review != ""
	switch {
	case f.review != "" && !strings.HasSuffix(strings.ToLower(f.review), ".xlsx"):
		return fmt.Errorf("--review %q: expected a name that ends in .xlsx", f.review)
	case f.onBadLine != "refuse" && f.onBadLine != "skip":
		return fmt.Errorf("--on-bad-line %q: expected refuse or skip", f.onBadLine)
	case !slices.Contains([]stockimport.Decision{"", stockimport.Same, stockimport.Another, stockimport.Skip}, stockimport.Decision(f.onDoubt)):
		return fmt.Errorf("--on-doubt %q: expected same, new or skip", f.onDoubt)
	case utf8.RuneCountInString(f.separator) > 1 || strings.ContainsAny(f.separator, "\"\r\n"):
		return fmt.Errorf("--separator %q: expected one character, or tab", f.separator)
	}
	for _, text := range f.record {
		if _, _, err := parseRecord(text); err != nil {
			return err
		}
	}
	for _, update := range f.updates {
		if update != "all" && !slices.Contains(stockimport.Updates, stockimport.Update(update)) {
			return fmt.Errorf("--update %q: expected correct, reweigh, price, number or all", update)
		}
	}
	return nil
}

// stated gathers what the command line says of the list. Flags come before --mapping.
func (f *importFlags) stated() (dialog.Answers, error) {
	answers, err := readMapping(f.mapping)
	if err != nil {
		return nil, err
	}
	f.mapped = maps.Clone(answers)
	for key, value := range map[string]string{
		dialog.KeyNature: words.InFull(f.nature), dialog.KeyMaterial: words.Of(f.material), dialog.KeyAcquired: words.Of(f.acquisition), dialog.KeyBasis: words.Of(f.basis),
		dialog.KeyStage: words.Of(f.stage), dialog.KeySpecies: f.species,
		dialog.KeyWeighs: f.weighs, dialog.KeyMetalUnit: f.metalUnit, dialog.KeyMetal: f.metal,
		dialog.KeyCurrency: f.currency, dialog.KeySeparator: f.separator, dialog.KeyEncoding: f.encoding, dialog.KeySheet: f.sheet,
	} {
		if value != "" {
			answers[key] = value
		}
	}
	for _, text := range f.columns {
		name, header, _ := strings.Cut(text, "=")
		if header == "" {
			return nil, fmt.Errorf("--column %q: expected NAME=HEADER, such as carat=Weight", text)
		}
		answers[dialog.ColumnKey(header)] = name
	}
	for _, text := range f.ignore {
		answers[dialog.ColumnKey(text)] = dialog.LeftOut
	}
	for _, text := range f.answers {
		at := strings.LastIndexByte(text, '=')
		if at < 1 {
			return nil, fmt.Errorf("--answer %q: expected KEY=VALUE, such as price=per-carat", text)
		}
		answers[text[:at]] = text[at+1:]
		delete(f.mapped, text[:at])
	}
	return answers, answers.Validate()
}

// splitIgnored reads an --ignore-column that is no header of the file as several, with commas between.
func (f *importFlags) splitIgnored(answers dialog.Answers, headers []string) {
	for _, text := range f.ignore {
		if slices.ContainsFunc(headers, func(h string) bool { return strings.EqualFold(h, text) }) {
			continue
		}
		several, _ := csv.NewReader(strings.NewReader(text)).Read() // what cannot be split names no column
		delete(answers, dialog.ColumnKey(text))
		for _, header := range several {
			answers[dialog.ColumnKey(header)] = dialog.LeftOut
		}
	}
}

func readMapping(path string) (dialog.Answers, error) {
	answers := dialog.Answers{}
	if path == "" {
		return answers, nil
	}
	content, err := keyfile.ReadText(path, stocklist.FileBytesMax)
	if err == nil && (json.Unmarshal(content, &answers) != nil || answers == nil) {
		err = fmt.Errorf("--mapping %s: expected a JSON object of texts, as --save-mapping writes it", path)
	}
	return answers, err
}

// writeMapping replaces no file but an earlier mapping: the name may be the list's by a slip.
func writeMapping(path string, answers dialog.Answers) error {
	if _, err := readMapping(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("--save-mapping: %s exists and is no mapping; name another file", path)
	}
	var b bytes.Buffer
	if err := jsonout.Write(&b, answers); err != nil {
		return err
	}
	return keyfile.Write(path, b.Bytes(), 0o644)
}

// flagFor writes an answer as it can be pasted into a command line.
func flagFor(q *dialog.Question, value string) string {
	switch {
	case q.Header != "":
		return "--column " + words.Quote(value+"="+q.Header)
	case q.Key == dialog.KeySpecies && value == "diamond":
		return "--material diamond"
	case slices.Contains(keysWithFlags, q.Key) && value != "unknown":
		return "--" + q.Key + " " + words.Quote(value)
	}
	return "--answer " + words.Quote(q.Key+"="+value)
}

var keysWithFlags = []string{
	dialog.KeyNature, dialog.KeyCurrency, dialog.KeySheet, dialog.KeySpecies, dialog.KeyStage, dialog.KeyAcquired,
	dialog.KeyWeighs, dialog.KeyMetalUnit, dialog.KeyMetal,
}
