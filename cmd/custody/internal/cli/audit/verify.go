package audit

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/signatures"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Verify is 'custody verify'.
func Verify(a *cli.App) *cobra.Command {
	var policyPath, bundlePath, eventPath, out, history string
	var documentPaths []string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify a declaration, a summary, a bundle, evidence, a disclosed value or a proof of an event, without any node",
		Long: `Verify a signed summary, a bundle, an evidence file, a disclosed private value, or a .tlog-proof of an
event, without any node. The content of the file says which it is. It is checked against a policy file
('custody policy' prints one), or against the genesis of the ledger.

For a declaration of origin, give its folder, its proof.zip or its JSON file. The declaration
is computed again from proof.zip and compared with the files that you gave. --history checks
that the entries from an association fit a declaration that has only summaries. The exit
code is 6 if the proof verifies, but this program does not write the text of a document.
--out then writes the documents afresh.

A file from a shop that keeps its records alone needs no genesis, and is only shown to be whole.
It is refused if you name another genesis or a policy.

A bundle's advisories are read from NAME.advisories beside it. Warnings about the goods come
first, and do not change the exit code. --document tells whether a file is one of the documents
of a summary, bundle or declaration, and whether that still counts; if not, the command fails.
The exit code is 6 if a summary does not list the file, but may have left it out.

The keys of the associations may have changed since. A bundle shows that by itself. For
the other files give --bundle too: any bundle of the ledger that is newer than the last
change, such as 'custody bundle --governance -o FILE' writes. It is verified first, and leads
from the genesis or the policy file to the policy that was in force at the file's
checkpoint.

Former members can sign a second history from the time when they were a quorum. The file is
therefore checked against --bundle ('custody gov export' writes today's members), and against
the members that this computer knows.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			var file []byte
			declared, err := findDeclaration(args[0])
			switch {
			case err != nil:
			case declared == nil && history != "":
				err = cli.Usage(cmd, "--history is for a declaration, and %s is none", args[0])
			case declared != nil && out != "":
				err = cli.MustBeNew(out)
			case out != "":
				err = cli.Usage(cmd, "--out is for a declaration, and %s is none", args[0])
			case declared == nil:
				file, err = keyfile.ReadLimited(args[0], bundle.BytesMax)
			}
			if err != nil {
				return err
			}
			documents, err := hashDocuments(a, documentPaths)
			if err != nil {
				return err
			}
			ofGoods := signed.IsFile(file) || bytes.HasPrefix(file, []byte("custody-bundle/"))
			if len(documents) > 0 && declared == nil && !ofGoods {
				return cli.Usage(cmd, "--document is for a bundle or a declaration, or a summary, and %s is none of them", args[0])
			}
			trust, err := proof.NewTrust(&a.Account, policyPath)
			if declared != nil {
				file = declared.firstProof()
			}
			if own, ok := a.AdoptSelfKeptFile(file); ok && policyPath+bundlePath == "" {
				trust, err = own, nil
			}
			if err == nil && bundlePath != "" {
				trust, err = cli.ExtendTrust(trust, bundlePath)
			}
			if err != nil {
				return err
			}
			if declared != nil {
				declared.history = history
				r, err := declared.verify(cmd.Context(), trust, out, documents)
				if err != nil {
					return err
				}
				return printVerified(a, r, documents, r.textError())
			}
			if !ofGoods { // all other proofs are text
				file = keyfile.DecodeText(file)
			}
			var r cli.Result
			switch {
			case bytes.HasPrefix(file, []byte("custody-bundle/")):
				r, err = verifyBundle(args[0], file, trust, documents)
			case signed.IsFile(file):
				r, err = verifySummaries(file, trust, documents)
			case bytes.HasPrefix(file, []byte("{")):
				if shown, ok, readErr := shipping.ParseDisclosure(file); ok {
					if err = readErr; err == nil {
						r, err = verifyDisclosure(shown, trust)
					}
				} else {
					r, err = verifyEvidence(file, trust)
				}
			case signatures.IsReceipt(file):
				if eventPath == "" {
					return fmt.Errorf("a proof is about an event that it does not hold: say --event FILE")
				}
				event, entry, readErr := signatures.ReadEvent(eventPath)
				if readErr != nil {
					return readErr
				}
				r, err = signatures.VerifyReceipt(file, event, entry, trust)
			case signatures.IsCheckpoint(file):
				r, err = signatures.VerifyCheckpoint(file, trust)
			default:
				return cli.NotProven(args[0], fmt.Errorf("it is neither a bundle, nor evidence, nor a proof: it begins with %.20q", file[:min(len(file), 20)]))
			}
			if err != nil {
				return cli.NotProvenWith(trust, args[0], err)
			}
			return printVerified(a, r, documents, nil)
		},
	}
	cmd.Flags().StringVar(&policyPath, "policy", "", "policy `file` of the ledger; default: the policy of the genesis")
	cmd.Flags().StringVar(&bundlePath, "bundle", "", "bundle `file` of the ledger that shows how its policy changed")
	cmd.Flags().StringVar(&eventPath, "event", "", "for a proof: `file` with the signed event (a SignedEvent message), or its entry as 'custody history -o json' prints it")
	cmd.Flags().StringVar(&out, "out", "", "for a declaration: new `folder` to write its files to, as computed from the proof")
	cmd.Flags().StringVar(&history, "history", "", "for a declaration: `folder` that 'custody bundle --declaration' wrote")
	cmd.Flags().StringArrayVar(&documentPaths, "document", nil, "a `file` to look for among the documents on record; may be repeated")
	return cmd
}

// printVerified prints a result, and returns the error that decides the exit code. A file that does not count outranks
// whatever could not be checked. textErr may be nil.
func printVerified(a *cli.App, r cli.Result, documents checkedFiles, textErr error) error {
	if err := a.Print(r); err != nil {
		return err
	}
	refusal, doubt := documents.refusal(), documents.doubt()
	return cmp.Or(refusal, textErr, doubt)
}

func verifyEvidence(file []byte, trust anchor.Trust) (cli.Result, error) {
	e, err := evidence.Parse(file)
	if err != nil {
		return nil, err
	}
	return auditor.JudgeEvidence(e, trust)
}

// witnessNames are the demanded witnesses whose signatures were verified.
type witnessNames []string

// row returns the line of a result that names the witnesses, with a label of the given width.
func (names witnessNames) row(width int) string {
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("  %-*s %s\n", width, "witnessed by", strings.Join(names, ", "))
}
