package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Progress says how far an audit is with one source.
type Progress struct {
	Source string
	Done   uint64 // entries, from Total's beginning
	Total  uint64
	Replay bool // all rules and signatures; false where entries are only compared
}

// Auditor audits one ledger at one or several sources.
//
// The longest source is replayed in full. The others must hold the same
// entries, by the root recomputed from their bytes at the size they have in
// common, and a root of their own head that fits their entries.
type Auditor struct {
	// State is where the audit starts; it is brought forward by Run to the
	// longest verified ledger. See Start and Load.
	State   *State
	Sources []Source
	// Progress is called now and then from the goroutine of Run; may be nil.
	Progress func(Progress)
	// Apply, if set, stands in for State.Apply: it gets each verified block once, in
	// order, and must apply it to State.
	Apply func(rules.Block)

	finalMax uint64 // size of the largest final checkpoint that a source has in the latest run
	offered  uint64 // the same among the sources that are not closed
	resumed  bool   // Run was called before, and has read the copies
	// compared has the head at which compareShort last found no fault in a source, by the source's position.
	// It holds for comparedFor only, because a recovery replaces the state.
	compared    map[int]TreeHead
	comparedFor *State
}

// OfferedFinalSize returns the size of the largest final checkpoint that a source has together with its entries. Apply
// may call it, although the checkpoint is verified only at the end of the run.
func (a *Auditor) OfferedFinalSize() uint64 { return a.offered }

// Report is the outcome of an audit.
type Report struct {
	Ledger ledger.LedgerID `json:"-"`
	From   uint64          `json:"from"`     // size the audit started from
	Head   TreeHead        `json:"verified"` // what is verified now
	// Final is the largest final checkpoint that is verified; nil before there is one.
	Final   *TreeHead      `json:"final,omitempty"`
	Sources []SourceReport `json:"sources"` // in the order of Auditor.Sources
	// FirstRecordedAt is the date of the entry at From in unix milliseconds, or 0 if this run verified no entry.
	FirstRecordedAt uint64 `json:"-"`
}

// SourceReport is the verdict on one source.
type SourceReport struct {
	Name string   `json:"name"`
	Head TreeHead `json:"head"`
	// Final and Own are its last final checkpoint and the last head that the node
	// signed by itself, if it has them and they hold.
	Final *SignedReport `json:"final,omitempty"`
	Own   *SignedReport `json:"own,omitempty"`
	// Finding is what does not hold; nil if all does.
	Finding *Finding `json:"finding,omitempty"`
	// Behind tells that the source is shorter than what was verified before, or has
	// an older final checkpoint, while another one is not, or that it is an export and only entries that were not final are missing.
	Behind bool `json:"behind,omitempty"`
	// Unread is the number of first entries that were verified before, and not read from this source again.
	Unread uint64 `json:"unread,omitempty"`
	// Err means that the source could not be read to its end. It is a failure of input or output, not a finding.
	Err error `json:"-"`
	// Refusal is set if the source is closed, so that only its heads are compared; see ClosableSource.
	Refusal error `json:"-"`

	heads []*signedHead
}

// OK tells whether every source was read and holds.
func (r *Report) OK() bool {
	for i := range r.Sources {
		if r.Sources[i].Finding != nil || r.Sources[i].Err != nil {
			return false
		}
	}
	return true
}

// Findings lists what does not hold, in the order of the sources.
func (r *Report) Findings() []*Finding {
	var findings []*Finding
	for i := range r.Sources {
		if f := r.Sources[i].Finding; f != nil {
			findings = append(findings, f)
		}
	}
	return findings
}

// Limits of what is verified at a time.
const (
	runEntries = verifyPiece
	runBytes   = 4 << 20
	// blockEntries is how many entries the rules judge at a time, so that their changes stay in the CPU's cache.
	blockEntries = 256
)

// Run audits every source. What is wrong with a source stands in the result;
// the error is only that nothing was audited: no source, or the context is
// done, or a fault of Auditor.State.
//
// Run again goes on where the last one ended: it reads what came since, and
// refuses heads and final checkpoints that do not continue what was verified.
func (a *Auditor) Run(ctx context.Context) (*Report, error) {
	if a.State == nil || len(a.Sources) == 0 {
		return nil, errors.New("audit: a state to start from and at least one source are needed")
	}
	run := newRun(a)
	run.wantExpected()
	run.compareExpected()
	// Ask every source for its heads, then verify the entries, the longest source first.
	order := run.claims(ctx)
	var closed []int
	for _, at := range order {
		if run.report.Sources[at].Refusal != nil {
			closed = append(closed, at)
			continue
		}
		run.source(ctx, a.Sources[at], &run.report.Sources[at])
		run.compareExpected()
		if err := ctx.Err(); err != nil {
			return nil, err
		}
	}

	// Check the heads against the verified entries, and run the remaining checks on each source.
	for _, at := range closed {
		r := &run.report.Sources[at]
		if err := run.compareClosed(ctx, a.Sources[at].(ClosableSource), r); err != nil {
			r.fail("compare", err)
		}
	}
	run.checkpoints(ctx)
	run.readCopies(ctx)
	run.compareShort(ctx, order)
	run.checkAccess(ctx)
	run.failClosed()
	// Build the evidence before remembering this run's heads, because evidence may need the earlier heads.
	run.proveWithRecalled(ctx)
	run.remember()
	run.report.Head = a.State.TreeHead()
	if final, ok := a.State.Final(); ok {
		head := headOf(final)
		run.report.Final = &head
	}
	return run.report, ctx.Err()
}

func newRun(a *Auditor) *auditRun {
	if a.comparedFor != a.State {
		a.compared, a.comparedFor = map[int]TreeHead{}, a.State
	}
	a.finalMax, a.offered = 0, 0
	base := a.State.base().clone()
	return &auditRun{
		Auditor:  a,
		base:     base,
		start:    TreeHead{Size: base.tree.Size(), Root: base.tree.Root()},
		before:   a.State.TreeHead(),
		earlier:  cmp.Or(a.State.Expected(), a.State.SavedCheckpoint()),
		trees:    map[uint64]*edge{},
		clusters: map[TreeHead]uint32{},
		kept:     map[int][]*checkpoint.Note{},
		policies: a.State.policies(),
		report:   &Report{Ledger: a.State.id, From: a.State.head.Size, Sources: make([]SourceReport, len(a.Sources))},
	}
}

// auditRun is one call of Run.
type auditRun struct {
	*Auditor
	// base and start describe the tree from whose end every source is read: the tree of the last final checkpoint,
	// or all verified entries if there is no such checkpoint yet.
	base   *edge
	start  TreeHead
	before TreeHead // what was verified before
	// earlier is the largest final checkpoint that was verified before, also by an audit whose state is gone; nil if none.
	earlier *SavedCheckpoint
	// trees has a key for the size of each head of each source. The value is nil until that size is verified.
	trees    map[uint64]*edge
	policies []policySince // in force from start on
	words    []word        // of this run
	report   *Report
	// reference is the source that the state was brought forward from last, or
	// that was found to have all that was verified before.
	reference Source

	clusters map[TreeHead]uint32        // the results of clusterOf
	kept     map[int][]*checkpoint.Note // the results of keptNotes, by the source's position
}

// claims asks every source for its heads, and returns the positions of the sources to read, the longest first. A
// source that is too short to read is marked as behind, or gets a finding.
func (a *auditRun) claims(ctx context.Context) []int {
	var order []int
	longest := uint64(0)
	hasLastFinal := false // an export reaches the last final checkpoint that was verified
	for i, source := range a.Sources {
		r := &a.report.Sources[i]
		r.Name = source.Name()
		if err := a.claim(ctx, source, r); err != nil {
			r.fail("head of", err)
			continue
		}
		order = append(order, i)
		longest = max(longest, r.Head.Size)
		if _, isExport := source.(TileSource); isExport && a.State.memory.final != nil {
			hasLastFinal = hasLastFinal || r.Head == a.start || r.Head.Size > a.start.Size
		}
	}
	slices.SortStableFunc(order, func(x, y int) int {
		return cmp.Compare(a.report.Sources[y].Head.Size, a.report.Sources[x].Head.Size)
	})
	return slices.DeleteFunc(order, func(i int) bool {
		r := &a.report.Sources[i]
		_, isExport := a.Sources[i].(TileSource)
		allAreShorter := longest < a.before.Size
		switch {
		case allAreShorter && isExport && hasLastFinal:
			// An export holds only final entries, so it has not lost the verified entries that were not final yet.
			r.Behind = true
			return true
		case allAreShorter, r.Head.Size == 0:
			r.Finding = find(r.Head.Size, SizeShrunk, "the head is smaller than the ledger that was verified before").against(a.before.Size, r.Head.Size)
			r.Finding.Source = r.Name
			return true
		case r.Head.Size < a.start.Size:
			r.Behind = true
			return true
		}
		return false
	})
}

// claim asks a source for its heads and notes their sizes. The signed heads are fetched first, so that on a growing
// ledger they are never larger than the head that is fetched after them.
func (a *auditRun) claim(ctx context.Context, source Source, r *SourceReport) error {
	var final, own []byte
	var err error
	if signed, ok := source.(CheckpointSource); ok {
		if final, own, err = signed.Checkpoint(ctx); err != nil {
			return err
		}
	}
	if r.Head, err = source.Head(ctx); err != nil {
		return err
	}
	if closable, ok := source.(ClosableSource); ok {
		r.Refusal = closable.Refusal(ctx)
	}
	a.trees[r.Head.Size] = nil
	for _, raw := range []struct {
		note []byte
		own  bool
	}{{final, false}, {own, true}} {
		head, wrong := a.readHead(raw.note, raw.own)
		if wrong != nil {
			return wrong
		}
		if head == nil {
			continue
		}
		r.heads = append(r.heads, head)
		a.trees[head.note.Size] = nil
		if !raw.own {
			a.finalMax = max(a.finalMax, head.note.Size)
		}
		if !raw.own && r.Refusal == nil {
			a.offered = max(a.offered, head.note.Size)
		}
	}
	return nil
}

// fail records an error as a finding against the source, or as a failure to read the source. Rules that are too new
// for this program are not the source's fault, so they count as a failure to read.
func (r *SourceReport) fail(doing string, err error) {
	var finding *Finding
	if errors.As(err, &finding) && finding.Reason == ledger.RulesUnknown {
		err = new(finding.rejection)
	} else if finding != nil {
		finding.Source = r.Name
		r.Finding = finding
		return
	}
	r.Err = fmt.Errorf("%s %s: %w", doing, r.Name, err)
}

// source compares what a source has in common with what is verified already,
// and replays the rest of it.
func (a *auditRun) source(ctx context.Context, source Source, r *SourceReport) {
	w := newWalk(a.base, source)
	err := a.common(ctx, source, r.Head, w)
	if err == nil {
		err = a.rest(ctx, source, r.Head, w)
	}
	if err == nil {
		err = w.finish(ctx)
	}
	if err != nil {
		r.fail("read", err)
	}
}

// common checks a source against the entries that are already verified, as far as the source reaches, by
// recomputing their root. An audit that starts at the genesis also compares entry 0.
func (a *auditRun) common(ctx context.Context, source Source, head TreeHead, w *walk) error {
	to := min(head.Size, a.State.head.Size)
	if a.start.Size == 1 {
		if err := a.genesis(ctx, source); err != nil {
			return err
		}
	}
	trees := map[uint64]*edge{}
	note := func() {
		if _, wanted := a.trees[w.edge.tree.Size()]; wanted {
			trees[w.edge.tree.Size()] = w.edge.clone()
		}
	}
	note()
	err := readEntries(ctx, source, a.start.Size, to, func(entry []byte) error {
		if err := w.append(ctx, merkle.LeafHash(entry)); err != nil {
			return err
		}
		note()
		a.progress(source, w.edge.tree.Size()-a.start.Size, to-a.start.Size, false)
		return nil
	})
	if err != nil {
		return err
	}
	root := w.edge.tree.Root()
	switch {
	case root == a.root(to):
	case a.reference == nil:
		return find(a.start.Size, NotConsistent, "the entries from here up to entry %d are not those that were verified before", to-1).against(a.root(to), root)
	default:
		return a.differing(ctx, source, head, a.base.tree, to)
	}
	if head.Size <= to && head.Root != root {
		return a.wrongHead(head, root)
	}

	// The first source that matches becomes the reference, with which a differing source is compared.
	if a.reference == nil {
		a.reference = source
		maps.Copy(a.trees, trees)
	}
	return nil
}

func (a *auditRun) wrongHead(head TreeHead, root merkle.Hash) *Finding {
	if head.Size == a.before.Size && a.before.Size > 1 {
		return find(head.Size-1, NotConsistent, "the head has another root than the ledger of this size that was verified before").against(root, head.Root)
	}
	return find(head.Size-1, RootDiffers, "the entries up to here have another root than the head of size %d says: the head is forged", head.Size).against(root, head.Root)
}

// genesis demands that entry 0 is the genesis that the audit starts from.
func (a *auditRun) genesis(ctx context.Context, source Source) error {
	want, err := a.State.genesis.Entry(a.State.file).Encode()
	if err != nil {
		return err
	}
	return readEntries(ctx, source, 0, 1, func(entry []byte) error {
		if string(entry) == string(want) {
			return nil
		}
		found := merkle.LeafHash(entry)
		decoded, err := ledger.DecodeEntry(entry)
		if err == nil && decoded.Kind == ledger.KindGenesis && ledger.GenesisID(decoded.Genesis) != a.State.id {
			return find(0, GenesisDiffers, "entry 0 founds another ledger").against("ledger "+a.State.id.String(), "ledger "+ledger.GenesisID(decoded.Genesis).String())
		}
		return find(0, GenesisDiffers, "entry 0 is not the genesis that the audit started from").against(merkle.LeafHash(want), found)
	})
}

// readEntries reads a range of which none may be missing.
func readEntries(ctx context.Context, source Source, from, to uint64, yield func([]byte) error) error {
	if from >= to {
		return nil
	}
	at := from
	err := source.Entries(ctx, from, to, func(entry []byte) error {
		if at == to {
			return tooMany(to - from)
		}
		at++
		return yield(entry)
	})
	if err != nil {
		return err
	}
	if at < to {
		return find(at, EntryMissing, "the source ends here, its head says %d entries or more", to).against(to, at)
	}
	return nil
}

func tooMany(asked uint64) error {
	return fmt.Errorf("the source gives more entries than the %d it was asked for", asked)
}

// rest replays a source's entries beyond the verified ledger, and advances the state.
func (a *auditRun) rest(ctx context.Context, source Source, head TreeHead, w *walk) error {
	from := a.State.head.Size
	if head.Size <= from {
		return nil
	}
	a.reference = source
	replayer := a.State.Replayer()
	if a.Apply == nil { // nobody keeps a block
		replayer.reused = replayer.newSequencer(a.State)
	}
	p := startPipeline(ctx, source, replayer, from, head.Size)
	defer p.stop()
	for result := range p.verified {
		run := <-result
		// A state saved under earlier rules lacks data that version 4 needs. Recompute the data, then resume.
		if a.State.needsLeeways(run) {
			p.stop()
			if err := a.fillLeeways(ctx, source); err != nil {
				return err
			}
			return a.rest(ctx, source, head, w)
		}
		for items := range slices.Chunk(run.items, blockEntries) {
			block, wrong := replayer.replay(a.State, &Verified{items}, nil)
			if err := cmp.Or(a.apply(ctx, block, w), wrong); err != nil {
				return err
			}
			replayer.frontier = w.edge.tree
		}
		a.progress(source, a.State.head.Size-from, head.Size-from, true)
	}
	if err := p.wait(); err != nil {
		return err
	}
	block, wrong := replayer.Finish(a.State, head)
	if err := a.apply(ctx, block, w); err != nil {
		return err
	}
	if wrong == nil {
		a.progress(source, head.Size-from, head.Size-from, true)
	}
	return wrong
}

// apply advances the state by a block, and keeps the tree at each size at which a head must be compared. An error
// concerns only the source's tiles; the state is advanced regardless.
func (a *auditRun) apply(ctx context.Context, block rules.Block, w *walk) (err error) {
	for i := range block.Entries {
		e := &block.Entries[i]
		if e.Entry.Index == a.report.From {
			a.report.FirstRecordedAt = e.Entry.RecordedAt
		}
		if err == nil {
			err = w.append(ctx, e.Leaf)
		} else {
			w.edge.append(e.Leaf)
		}
		if _, wanted := a.trees[w.edge.tree.Size()]; wanted {
			a.trees[w.edge.tree.Size()] = w.edge.clone()
		}
	}
	if a.Apply != nil {
		a.Apply(block)
	} else {
		a.State.applyWithoutTree(block)
		a.State.edge = *w.edge.clone()
	}
	if now := a.State.Policy(); now.Since != a.policies[len(a.policies)-1].since {
		a.policies = append(a.policies, policySince{now.Since, now.InForce})
	}
	return err
}

// root gives the verified root of a source's size, or of the state's.
func (a *auditRun) root(size uint64) merkle.Hash {
	if size == a.State.head.Size {
		return a.State.edge.tree.Root()
	}
	if tree := a.trees[size]; tree != nil {
		return tree.tree.Root()
	}
	return merkle.Hash{}
}

// headOnly lists the findings that a head with a wrong size or root can cause by itself. If that head's signatures
// are invalid too, the invalid signatures are reported instead.
var headOnly = []Kind{RootDiffers, EntryMissing, TileMissing, TileWrong, GroupBroken, SizeShrunk, NotConsistent}

// checkpoints judges the signed heads of all sources.
func (a *auditRun) checkpoints(ctx context.Context) {
	if saved := a.State.Expected(); saved != nil {
		a.words = append(a.words, wordsOf(a.policy(saved.note.Size), saved.note)...)
	}

	// Verify all signatures first, so that each source's heads can be compared with those of every other source.
	for i := range a.report.Sources {
		for _, h := range a.report.Sources[i].heads {
			a.judge(h)
		}
	}
	for i := range a.report.Sources {
		r := &a.report.Sources[i]
		for _, h := range r.heads {
			if r.Finding != nil && h.wrong != nil && headOf(h.note.Checkpoint) == r.Head && slices.Contains(headOnly, r.Finding.Kind) {
				r.Finding = nil
			}
		}
		if r.Finding != nil || r.Err != nil {
			continue
		}
		wrong := a.signed(ctx, r, r.heads)
		if wrong == nil {
			wrong = a.gone(a.Sources[i], r)
		}
		// A source whose signatures are invalid is reported for that, and not for what they claim.
		if len(validNotes(r)) == len(r.heads) {
			wrong = cmp.Or(a.againstExpected(r), wrong)
		}
		if wrong != nil {
			wrong.Source = r.Name
			r.Finding = wrong
		}
	}
}

// checkAccess fails the sources that seem to hold only because they were not asked for entries. It comes after the
// signed heads are judged, so that a source cannot hide a shorter ledger by refusing the auditor.
func (a *auditRun) checkAccess(ctx context.Context) {
	for i, source := range a.Sources {
		r := &a.report.Sources[i]
		guarded, ok := source.(GuardedSource)
		if !ok || r.Finding != nil || r.Err != nil || r.Refusal != nil {
			continue
		}
		if err := guarded.CheckAccess(ctx); err != nil {
			*r = SourceReport{Name: r.Name, Head: r.Head}
			r.fail("read", err)
		}
	}
}

// remember saves, for later audits, the largest valid final checkpoint and the heads that each cosigner signed.
// Sources with a finding or an error contribute nothing, and closed sources contribute no final checkpoint.
func (a *auditRun) remember() {
	m := &a.State.memory
	for i := range a.report.Sources {
		r := &a.report.Sources[i]
		if r.Finding != nil || r.Err != nil {
			continue
		}
		for _, h := range r.heads {
			for _, w := range wordsOf(a.policy(h.note.Size), h.note) {
				m.remember(w)
			}
			tree := a.trees[h.note.Size]
			isVerifiedFinal := h.final != nil && tree != nil && r.Refusal == nil
			if isVerifiedFinal && (m.final == nil || h.note.Size > m.final.Size) {
				m.final, m.tree = h.note, tree
			}
		}
	}
	if m.final != nil {
		m.policies = slices.Clone(a.policies[a.policyAt(m.final.Size):])
	}
}

func (a *auditRun) progress(source Source, done, total uint64, replay bool) {
	if a.Progress != nil && (replay || done%runEntries == 0 || done == total) {
		a.Progress(Progress{Source: source.Name(), Done: done, Total: total, Replay: replay})
	}
}
