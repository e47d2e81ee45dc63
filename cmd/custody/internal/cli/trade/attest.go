package trade

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Attest is 'custody attest'.
func Attest(a *cli.App) *cobra.Command {
	var typed origin.Document
	action := cli.Action{Recorded: func(r *outbox.Result, w *cli.Written) {
		w.Done = words.Join(" ", w.Done, r.Claims+".", strings.Join(r.Notes, " "))
		warnIfStolen(a, r.Item)
	}}
	cmd := &cobra.Command{
		Use:   "attest ITEM|BUNDLE --kind kimberley-certificate --file FILE --claims origin,mass",
		Short: "Record a document about an item, and the claims that it supports",
		Long: `Record that a document about an item exists. The ledger gets the file's SHA-256 and what
you say about it, never the file. Name its issuer with --issuer, or use --own if you
issued it. Each kind of document supports only certain claims: a grading report shows
identity, never origin. For goods of another owner, name their proof file as the item.

Issuer and number are recorded in clear, for good. Those of an invoice, warranty or other
commercial document would tell every association and later owner who supplied you, so they
stay in your private book unless you say --publish. The document then counts only as stated;
'custody disclose' can show them. A supplier's document with --quantity needs --publish.

A document may be about one --line of a piece, and may contradict the record.
A document about a set stone is filed on its piece.

A claim may name its level, as in origin:documented. The default is the highest level
that this kind of document allows.`,
		RunE: func(_ *cobra.Command, args []string) error {
			if _, err := typed.ParseClaims(); err != nil {
				return err
			}
			item, err := itemOrBundle(a, args[0])
			if err != nil {
				return err
			}
			subject := "item %s"
			if typed.Part != (ledger.ItemID{}) {
				subject = "part " + typed.Part.String() + " of " + subject
			}
			if typed.Line != 0 {
				subject = fmt.Sprint("line ", typed.Line, " of ", subject)
			}
			return action.Perform(a, request.Of(typed), item, "The "+words.Of(typed.Kind)+" about "+subject+" is attested:")
		},
	}
	f := cmd.Flags()
	cli.Choice(cmd, &typed.Kind, "kind", "the kind of document")
	hashAndKeep := func(path string) ([]byte, error) {
		if cli.IsLargerThan(path, book.FileBytesMax) {
			if err := agreeToKeepNoCopy(a, path, action.Yes); err != nil {
				return nil, err
			}
		} else if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
			if data, err := keyfile.ReadLimited(path, book.FileBytesMax); err == nil {
				typed.File = &book.File{Name: path, Data: data}
			}
		}
		return a.HashFile(path)
	}
	cli.Parsed(cmd, &typed.SHA256, hashAndKeep, "file", "the document as a `file`; its SHA-256 is recorded, and your book keeps a copy of up to 32 MiB")
	f.StringSliceVar(&typed.Claims, "claims", nil, "what it shows: "+telling.List(words.All[custodyv1.Claim](), "and"))
	f.BoolVar(&typed.Own, "own", false, "you issue it yourself")
	f.StringVar(&typed.Issuer, "issuer", "", "`name` of whoever issued it")
	f.StringVar(&typed.Country, "country", "", "country of the authority that issued it")
	f.StringVar(&typed.Number, "number", "", "its number; a public one is recorded in capitals, without spaces and punctuation")
	cli.Parsed(cmd, &typed.IssuedMs, parse.DayStart, "issued", "`day` of issue")
	cli.Parsed(cmd, &typed.ExpiresMs, parse.DayEnd, "expires", "last `day` on which it is valid")
	f.StringVar(&typed.Countries, "countries", "", "claim origin: every mining country that it names, BW/ZA; or 'farmed in JP', 'grown in IN'")
	f.StringVar(&typed.Producer, "producer", "", "claim producer: whom it names")
	cli.Parsed(cmd, &typed.Quantity, typedgoods.Portion, "quantity", "all that it covers, such as 10ct or 10ct/300")
	cli.Parsed(cmd, &typed.Drawn, typedgoods.Portion, "drawn", "how much of that this item takes")
	f.Uint32Var(&typed.FoundCount, "found", 0, "number of pieces found to be of another nature")
	cli.Choice(cmd, &typed.FoundNature, "found-nature", "the nature of those pieces")
	f.StringVar(&typed.TreatmentText, "treatments", "", "claim treatment: the `treatments` found, such as heated, untreated, H(b), F1 or H+O@2020")
	f.Uint32Var(&typed.Line, "line", 0, "it is only about the line with this `number`, as 'custody show' prints it")
	cli.Parsed(cmd, &typed.Part, a.Item, "part", "it is only about this `item`, which is set in the piece")
	cli.Choice(cmd, &typed.OriginKind, "origin-kind", "claim origin: what it says, if not mined")
	f.StringVar(&typed.Refiner, "refiner", "", "claim origin: `name` of the metal's refiner")
	cli.Parsed(cmd, &typed.RefinerID, typedgoods.RefinerID, "refiner-id", "the refiner's RMI `id`: CID and six digits")
	f.BoolVar(&typed.Publish, "publish", false, "record the issuer and number of a commercial document in clear")
	f.BoolVarP(&action.Yes, "yes", "y", false, "do not ask before a supplier's name or a contrary finding is recorded")
	cli.Require(cmd, "kind", "file", "claims")
	cmd.AddCommand(
		attestWithdrawCommand(a), copiesCommand(a), answerCopiesCommand(a),
		reviewCommand(a, "confirm", "Accredited issuer: say that a filed copy is of your document, and reads as it does", custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED),
		reviewCommand(a, "deny", "Accredited issuer: say that a filed copy is not of your document, or reads otherwise", custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED),
	)
	return action.AddRequestFlags(a, cmd)
}

// itemOrBundle returns the id of the goods if the argument is a proof file, and else the argument.
func itemOrBundle(a *cli.App, arg string) (string, error) {
	if file, err := keyfile.ReadLimited(arg, bundle.BytesMax); err != nil || !bytes.HasPrefix(file, []byte("custody-bundle/")) {
		return arg, nil
	}
	_, proved, err := cli.ReadBundle(a, arg, "")
	if err != nil {
		return "", err
	}
	g, err := provenance.OfBundle(proved)
	if err != nil {
		return "", err
	}
	if proof.DropMaterials(g); len(g.Subjects) != 1 {
		return "", fmt.Errorf("%s is about %s: name one by its id, which 'custody verify' shows", arg, telling.Count(len(g.Subjects), "item"))
	}
	return g.Subjects[0].ID.String(), nil
}

func warnIfStolen(a *cli.App, item ledger.ItemID) {
	if s, err := a.Shop(); err == nil {
		if warning := s.Documents.TheftWarning(a.Context(), item); warning != "" {
			a.Warn(errors.New(warning))
		}
	}
}

// agreeToKeepNoCopy says that a document is too large for the book, before the document is read. Only a terminal is
// asked, because the hash alone is a valid record.
func agreeToKeepNoCopy(a *cli.App, path string, yes bool) error {
	a.Warn(fmt.Errorf("%s has more than %d MiB, so your book keeps no copy of it; keep the file yourself", path, book.FileBytesMax>>20))
	if yes || !a.Interactive() {
		return nil
	}
	return a.Confirm("Read all of it, and record only its fingerprint?")
}
