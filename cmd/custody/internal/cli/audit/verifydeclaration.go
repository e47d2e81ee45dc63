package audit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/signatures"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// codeTextNotChecked is the code of the error for a document that the archive lists, but that this program does not write.
const codeTextNotChecked fault.Code = "text-not-checked"

// declarationFiles are the files of a declaration that were given to verify.
type declarationFiles struct {
	archive string
	copies  []documentCopy
	history string   // the folder of --history
	others  []string // quoted names of further files in the folder

	visit declaration.Visitor // if set, it gets the items of bundles, in place of the search for documents
}

// documentCopy is a file that claims to be a document of a declaration.
type documentCopy struct {
	path string
	kind string // the name that declaration.Files has for it
	// isStandIn means that only its type suggests that it is the document, which the folder lacks.
	isStandIn bool
}

// name quotes any name that the sender chose.
func (c documentCopy) name() string {
	if name := filepath.Base(c.path); name != c.kind {
		return fmt.Sprintf("%q", name)
	}
	return c.kind
}

// documentKind returns the document that a file is named like, or "". A renamed copy, such as "Declaration (1).html",
// must not pass as an unrelated file.
func documentKind(name string) string {
	if !strings.Contains(strings.ToLower(name), "declaration") {
		return ""
	}
	return documentOfType(name)
}

// documentOfType returns the document that has the extension of a file, or "".
func documentOfType(name string) string {
	kind := "declaration" + strings.ToLower(filepath.Ext(name))
	if strings.HasPrefix(name, "._") || !slices.Contains(declaration.Files, kind) { // macOS adds such files
		return ""
	}
	return kind
}

// findDeclaration returns nil unless path is a declaration's folder, archive or JSON.
func findDeclaration(path string) (*declarationFiles, error) {
	info, err := os.Stat(path)
	switch {
	case err == nil && info.IsDir():
		return declarationFolder(path)
	case err != nil || !info.Mode().IsRegular(): // a pipe can be read only once
		return nil, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	start, err := io.ReadAll(io.LimitReader(f, 100))
	switch {
	case bytes.HasPrefix(start, []byte("PK")):
		return &declarationFiles{archive: path}, nil
	case bytes.Contains(start, []byte(`"custody-declaration/`)):
		archive := proofIn(filepath.Dir(path))
		return &declarationFiles{archive: archive, copies: []documentCopy{{path: path, kind: declaration.JSONFile}}}, nil
	}
	return nil, err
}

// proofIn returns the path of a folder's archive or, without one, of the folder that a browser unpacked it to.
func proofIn(folder string) string {
	archive := filepath.Join(folder, declaration.ArchiveFile)
	if _, err := os.Stat(archive); err != nil {
		for _, unpacked := range []string{strings.TrimSuffix(archive, ".zip"), folder} {
			if declaration.IsUnpacked(os.DirFS(unpacked)) {
				return unpacked
			}
		}
	}
	return archive
}

func declarationFolder(path string) (*declarationFiles, error) {
	files := &declarationFiles{archive: proofIn(path)}
	if files.archive == path {
		return files, nil
	}
	entries, err := os.ReadDir(path)
	hasDocument := map[string]bool{}
	for _, entry := range entries {
		hasDocument[documentKind(entry.Name())] = true
	}
	for _, entry := range entries {
		name := entry.Name()
		named, ofType := documentKind(name), documentOfType(name)
		switch file := filepath.Join(path, name); {
		case file == files.archive:
		case named != "":
			files.copies = append(files.copies, documentCopy{path: file, kind: named})
		case ofType != "" && ofType != declaration.JSONFile && !hasDocument[ofType]: // a genesis is JSON too
			files.copies = append(files.copies, documentCopy{path: file, kind: ofType, isStandIn: true})
		default:
			files.others = append(files.others, fmt.Sprintf("%q", name))
		}
	}
	return files, err
}

type declarationResult struct {
	Kind string `json:"kind"`
	declaration.Overview
	Bundles        int                      `json:"bundles"`
	SignedBy       []string                 `json:"signed_by"` // associations
	Witnesses      witnessNames             `json:"witnesses,omitempty"`
	Checked        []string                 `json:"files_checked"`
	NotChecked     []string                 `json:"files_not_checked"`
	TextNotChecked []string                 `json:"text_not_checked,omitempty"` // those of NotChecked that claim to be its documents
	Release        string                   `json:"release,omitempty"`
	Written        string                   `json:"written,omitempty"`
	Documents      checkedFiles             `json:"documents,omitempty"`
	Proves         []string                 `json:"proves"`
	NotShown       []string                 `json:"does_not_prove"`
	Statements     []*declaration.Statement `json:"statements"`
	Items          []declaredItem           `json:"items"`
	Signature      *declaration.Signature   `json:"signature,omitempty"`
	History        []string                 `json:"history,omitempty"` // the bundles that fit
	LacksLateNews  bool                     `json:"lacks_late_news,omitempty"`
	GoodsChanged   bool                     `json:"goods_changed,omitempty"`
	olderSummary
	anchor.Currency

	unprovenDocuments []string // those of TextNotChecked that were given beside the archive
	archivedJSON      declaration.Match
}

type declaredItem struct {
	Item       string        `json:"item"`
	Label      string        `json:"label"`
	Treatments string        `json:"treatments_in_words,omitempty"`
	Route      summary.Route `json:"route"`

	OriginNotes telling.OriginNotes `json:"origin_notes,omitempty"`
}

// verify writes the recomputed files to the folder out, unless that is "".
func (files *declarationFiles) verify(ctx context.Context, trust anchor.Trust, out string, documents checkedFiles) (*declarationResult, error) {
	var recoveries []bundle.Recovery
	p, err := files.verifyProof(ctx, trust, documents, func(file []byte) (*bundle.Report, error) {
		proved, err := trust.Verify(file)
		if err == nil && len(proved.Recoveries) > len(recoveries) {
			recoveries = proved.Recoveries
		}
		return proved, err
	})
	if err != nil {
		return nil, err
	}
	r := &declarationResult{Kind: "declaration", Overview: p.Overview, Bundles: p.Bundles(), NotChecked: []string{}, Written: out, Documents: documents}
	for _, s := range p.Summaries() {
		if len(documents) > 0 {
			documents.searchSummary(s.WithBody())
		}
	}
	if files.history != "" {
		if r.History, err = checkHistory(files.history, p, trust); err != nil {
			return nil, err
		}
	}
	r.Signature = p.Signature
	r.SignedBy, r.Witnesses = p.Signers.Associations, p.Signers.Witnesses
	r.LacksLateNews = p.LacksLateNews()
	r.GoodsChanged = p.GoodsChanged()
	r.olderSummary = olderSummaryOf(p.SummaryVersion)
	r.Release = p.Release()
	r.Statements = p.Statements
	for _, item := range p.Items {
		r.Items = append(r.Items, declaredItem{item.ID, item.Label, item.Treatments, item.Route, item.OriginNotes})
	}
	if err := files.compare(p, r); err != nil {
		return nil, err
	}
	currency, caveat := signatures.Currency(trust, recoveries)
	r.Currency = currency
	r.conclude(p, caveat)
	if out != "" {
		err = cli.WriteDeclaration(out, p)
	}
	return r, err
}

// compare sorts the files into those that were checked and those that were not.
func (files *declarationFiles) compare(p *declaration.Proof, r *declarationResult) error {
	for _, kind := range declaration.Files {
		copies := slices.DeleteFunc(slices.Clone(files.copies), func(c documentCopy) bool { return c.kind != kind })
		switch {
		case kind == declaration.ArchiveFile:
			r.add(kind, declaration.Recomputed)
		case len(copies) == 0:
			r.NotChecked = append(r.NotChecked, kind)
		}
		for _, c := range copies {
			match, err := compareCopy(p, c.path, kind)
			if err != nil && c.isStandIn { // it may be an unrelated file, so it proves no forgery
				match = declaration.Recorded
			} else if err != nil {
				return err
			}
			r.add(c.name(), match)
		}
	}
	r.unprovenDocuments = slices.Clone(r.TextNotChecked)
	if r.archivedJSON = p.ArchivedJSON; r.archivedJSON != declaration.Recomputed {
		r.add(declaration.ArchiveFile+"/"+declaration.JSONFile, p.ArchivedJSON)
	}
	r.NotChecked = append(r.NotChecked, files.others...)
	return nil
}

func (r *declarationResult) add(name string, match declaration.Match) {
	if match == declaration.Recomputed {
		r.Checked = append(r.Checked, name)
		return
	}
	r.NotChecked = append(r.NotChecked, name)
	r.TextNotChecked = append(r.TextNotChecked, name)
}

// textError returns an error if a document was given that could not be computed again. A forger can put the hash of
// any text into an archive, and can name any release, so the documents of an earlier release fail too.
func (r *declarationResult) textError() error {
	if len(r.unprovenDocuments) == 0 {
		return nil
	}
	hint := "Do not rely on that text. The proof itself verifies: give " + declaration.ArchiveFile +
		" with --out FOLDER to write the documents afresh, and read those."
	if r.Written != "" {
		hint = "Do not rely on that text. Read the fresh documents that --out wrote to " + r.Written + "."
	}
	return &cli.ExitError{
		Err:  fault.New(codeTextNotChecked, "", "the text of %s could not be computed again", telling.List(r.unprovenDocuments, "and")),
		Code: cli.ExitNotChecked, Hint: hint,
	}
}

func (files *declarationFiles) verifyProof(
	ctx context.Context, trust anchor.Trust, documents checkedFiles, verify func([]byte) (*bundle.Report, error),
) (p *declaration.Proof, err error) {
	visit := files.visit
	if visit == nil && len(documents) > 0 {
		visit = func(item *provenance.Item, _ *summary.Summary) { documents.search(item) }
	}
	switch archive, size, openErr := openRegular(files.archive); {
	case openErr == nil:
		defer archive.Close()
		p, err = declaration.VerifyEach(ctx, archive, size, verify, visit)
	case declaration.IsUnpacked(os.DirFS(files.archive)):
		p, err = declaration.VerifyFolder(ctx, os.DirFS(files.archive), verify, visit)
	case errors.Is(openErr, os.ErrNotExist):
		return nil, fmt.Errorf("%s is missing: a declaration is checked with its proof; ask the sender for it, and put it there", files.archive)
	default:
		return nil, openErr
	}
	if err != nil {
		return nil, cmp.Or(ctx.Err(), cli.NotProvenWith(trust, files.archive, err))
	}
	return p, nil
}

// openRegular refuses a pipe or device, which could keep the program waiting.
func openRegular(path string) (*os.File, int64, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, 0, err
	}
	if !info.Mode().IsRegular() {
		return nil, 0, fmt.Errorf("%s is not a file", path)
	}
	f, err := os.Open(path)
	return f, info.Size(), err
}

func compareCopy(p *declaration.Proof, path, name string) (declaration.Match, error) {
	f, _, err := openRegular(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	match, err := p.Compare(f, name)
	if err != nil {
		return 0, &cli.ExitError{
			Err: fmt.Errorf("%s does not verify: it %w", path, err), Code: cli.ExitTampered,
			Hint: "Do not rely on this file. The proof itself verifies: give " + declaration.ArchiveFile + " with --out FOLDER to write the files that follow from it.",
		}
	}
	return match, nil
}

func (r *declarationResult) conclude(p *declaration.Proof, caveat string) {
	if r.Notice != "" {
		r.Proves, r.NotShown = signatures.SelfKeptVerdict()
		return
	}
	current := 0
	for _, item := range p.Items {
		if item.Current {
			current++
		}
	}
	r.Proves = []string{
		fmt.Sprintf("The archive has %s, signed by enough associations of ledger %s. They are those that its manifest lists.",
			telling.Count(r.Bundles, "bundle"), r.LedgerName),
		"Materials, weights, origins, who says so, owners on the ledger, treatments, routes, totals, gaps and concerns were computed again from them. " +
			"The checked files follow from them.",
	}
	if current > 0 {
		r.Proves = append(r.Proves, fmt.Sprintf("For %d of %s, the associations state that nothing followed up to entry %d.", current, telling.Count(len(p.Items), "item"), r.Size-1))
	}
	r.NotShown = []string{
		"That what the parties state about the goods is true, or that an object before you is one of them.",
		notSigned,
		"The declarant's name, the date, stock numbers, names of goods and businesses, suppliers and invoices: they are the declarant's own statement.",
		fmt.Sprintf("Anything after entry %d, or after %s.", r.Size-1, r.ProofDay),
	}
	if r.Basis == proof.BySignatures {
		r.concludeOnSummaries()
	}
	if s := r.Signature; s != nil {
		r.Proves = append(r.Proves, fmt.Sprintf("Member %s signed the declaration. The associations state that at entry %d the key was its own, and that it %s.",
			s.Party, s.Size-1, s.RelationsText()))
		r.NotShown[slices.Index(r.NotShown, notSigned)] = "That it has all the goods of a shipment or a stock."
	}
	if r.Unsummarized > 0 {
		r.NotShown = append(r.NotShown, "That nothing was later corrected or found on the rest of the goods' lots: signed summaries are missing.")
	}
	if r.Overview.SummaryVersion == 0 {
		r.NotShown = append(r.NotShown, "That today's rules give the same origins: without summaries, the entries are read by the rules of version 1.")
	}
	if len(r.TextNotChecked) > 0 {
		r.NotShown = slices.Insert(r.NotShown, 0, "That the text of "+telling.List(r.TextNotChecked, "and")+" says what the record says.")
	}
	if r.GoodsChanged {
		r.NotShown = slices.Insert(r.NotShown, 0, "That the declarant has not corrected the record since the goods changed.")
	}
	if r.Unadvised > 0 {
		r.NotShown = slices.Insert(r.NotShown, 0, "That no recall or other advisory stands against the goods: advisory lists are missing.")
	}
	if current < len(p.Items) && (!r.Signed || r.Bundles > 0) {
		r.NotShown = append(r.NotShown, fmt.Sprintf("That nothing followed on %s: a later sale or another entry may have been left out.", telling.Count(len(p.Items)-current, "item")))
	}
	r.NotShown = append(r.NotShown, caveat)
}

const notSigned = "Who made the declaration, and that it has all the goods of a shipment or a stock: the archive is not signed."

func (r *declarationResult) concludeOnSummaries() {
	r.Proves = []string{
		fmt.Sprintf("Enough associations of ledger %s signed a summary of each item. Each has the declared quantity, and no item stands twice.", r.LedgerName),
		"Materials, weights, origins, who says so, owners by role, treatments, routes, totals, gaps and concerns were computed again from them. " +
			"The checked files follow from them.",
	}
	entries := "That the summaries follow from the ledger: signatures were checked, not entries. The declarant's association can give you the full history."
	if len(r.History) > 0 {
		r.Proves = append(r.Proves, "The history has the entries of every item. They give the materials, quantities, recorded origins and owners of its summary.")
		entries = "That the rest of each summary, such as its concerns, follows from the ledger. That takes an audit of the whole log."
	}
	r.NotShown = append(r.NotShown, entries, "That no declared item is set in, or was made into, another one.")
}

const unsignedNotice = "UNSIGNED: nothing proves who made this declaration. Anybody with a copy can remove a signature, and\n" +
	"change the name, the invoice or the choice of goods. Ask the declarant for a signed one, or have the\n" +
	"declarant confirm the fingerprint.\n\n"

// writeUnprovenText warns of documents whose text this program does not write.
func writeUnprovenText(w io.Writer, documents []string) {
	if len(documents) > 0 {
		fmt.Fprintf(w, "NOT CHECKED: the text of %s differs from what this program writes.\n"+
			"Another release may have worded it, or somebody changed it.\n"+
			"Read the documents that 'custody verify --out FOLDER' writes instead.\n\n", telling.List(documents, "and"))
	}
}

func (r *declarationResult) verdict() string {
	subject := "The declaration"
	if len(r.unprovenDocuments) > 0 {
		subject = "The proof, without the documents,"
	}
	start, source := subject+" verifies", "the ledger's record"
	if !r.Signed {
		start += " only as an unsigned copy"
	}
	if r.Basis == proof.BySignatures {
		source = "the summaries that the associations signed"
	}
	if r.Notice != "" {
		start, source = subject+" is whole", "the shop's own records"
	}
	switch r.archivedJSON {
	case declaration.Recomputed:
		return fmt.Sprintf("%s: it follows from %s.", start, source)
	case declaration.Uncovered:
		return fmt.Sprintf("%s: what is printed here follows from %s.\n"+
			"An archive of release 0.3.0 covers no document, so nothing in its JSON was checked. --out FOLDER writes the files afresh.", start, source)
	}
	return fmt.Sprintf("%s: the quantities, origins, routes, totals and concerns in its JSON follow from %s.\n"+
		"The sentences in that JSON were not checked. --out FOLDER writes the files in this program's words.", start, source)
}

// writeShipment prints the declarant's word on what the declaration is for.
func writeShipment(w io.Writer, h declaration.Heading) {
	if h.For != "" {
		fmt.Fprintf(w, "  destination  %s\n", h.For)
	}
	s, paper := h.Shipment, "invoice"
	if s.Memo {
		paper = "memo"
	}
	var clauses []string
	for _, c := range [][2]string{{"", s.Invoice}, {"of ", s.Day}, {"from ", s.Seller.Name}, {"to ", s.Buyer.Name}} {
		if c[1] != "" {
			clauses = append(clauses, fmt.Sprintf("%s%.80q", c[0], c[1]))
		}
	}
	if len(clauses) > 0 {
		fmt.Fprintf(w, "  %-12s %s, according to the declarant\n", paper, strings.Join(clauses, " "))
	}
}

func (r *declarationResult) Text(w io.Writer) {
	if r.GoodsChanged {
		fmt.Fprintf(w, "%s\n\n", declaration.ChangedNotice)
	}
	writeUnprovenText(w, r.unprovenDocuments)
	if !r.Signed {
		fmt.Fprint(w, unsignedNotice)
	}
	if text := r.Unchecked(); text != "" {
		fmt.Fprintf(w, "%s Ask the sender for a new one.\n\n", text)
	}
	if len(r.Adverse())+len(r.AgainstStatements()) > 0 {
		fmt.Fprintln(w, "ATTENTION: the record or the declarant's own statement speaks against the goods or a statement.")
		r.Adverse().Write(w, "Concerns")
		r.AgainstStatements().Write(w, "Against the statements on diamonds")
		fmt.Fprintln(w)
	}
	fmt.Fprintln(w, words.Join("\n", r.Summary(), r.Sold(), r.RestsOn()))
	r.WriteRoutes(w)
	fmt.Fprintln(w)
	r.Documents.write(w)
	fmt.Fprintln(w, r.verdict())
	r.olderSummary.write(w)
	if r.LacksLateNews {
		fmt.Fprintln(w, telling.LacksLateNews)
	}
	fmt.Fprintf(w, "\n  fingerprint  %s\n  ledger       %s, %s\n", r.Fingerprint, selfkept.Name(r.LedgerName), r.Ledger)
	if r.Notice == "" {
		fmt.Fprintf(w, "  vouched by   %s\n%s", strings.Join(r.SignedBy, ", "), r.Witnesses.row(12))
	}
	if s := r.Signature; s != nil {
		fmt.Fprintf(w, "  declared by  %s %s, by its own statement %.80q\n  signed       as of %s, when it %s\n",
			strings.ToLower(r.PartyTerm()), s.Party, r.Declarant.Name, s.Day, s.RelationsText())
	}
	writeShipment(w, r.Declarant)
	if len(r.History) > 0 {
		fmt.Fprintf(w, "  history      fits the declaration, in %s\n", telling.Count(len(r.History), "bundle"))
	}
	fmt.Fprintf(w, "  proof as of  %s; the declarant's date is %.40q\n", r.ProofDay, r.Declarant.Day)
	if len(r.TextNotChecked) > 0 && r.Release != "" {
		fmt.Fprintf(w, "  release      %q, according to the archive\n", r.Release)
	}
	fmt.Fprintf(w, "  checked      %s\n", telling.List(r.Checked, "and"))
	if len(r.NotChecked) > 0 {
		fmt.Fprintf(w, "  not checked  %s\n", words.Some(r.NotChecked, 10, "and"))
	}
	if omitted := r.Declarant.Omitted; len(omitted) > 0 {
		fmt.Fprintf(w, "  left out     %s\n", words.OneLine(words.Some(omitted, 10, "and")))
	}
	if r.Written != "" {
		fmt.Fprintf(w, "  written to   %s\n", r.Written)
	}
	fmt.Fprint(w, r.Recoveries)
	r.WriteTotals(w)
	auditor.WriteVerdict(w, r.Proves, r.NotShown)
}
