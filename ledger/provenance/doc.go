// Package provenance is everything upstream of some items, as a graph: what each
// was made of and by which event, who had it, what documents say about it, and how
// well every claim is borne out. Lineage, reports, screening and exports are made
// from it; they see no node.
//
// A graph comes from a bundle that verified (OfBundle) or from a whole log that was
// audited (Builder). What stands in it are the outcomes of the rules; levels are worked out
// here, on reading, because a document that is taken back later takes its weight
// away from everything made since.
//
// # Origins
//
// [Origins] returns origin, level, basis and warnings, as section 19 of ledger/SPEC.md defines them. A
// registration states. A document raises what it claims, from the state of its subject on and
// downstream of it. What is joined is as good as the weakest that went in. Corrections and
// withdrawals lower levels, and erase no history.
//
// # Glossary
//
// The comments use the words of the specification. Many names in the code are older, and are given in parentheses.
// DESIGN.md follows one restatement through this package.
//
//   - A part is loose goods, or one line of a piece's bill of materials. A component is the share of a part that has
//     one source.
//   - A version is an item between two changes of its matter. A document ([Attestation]) is on one version.
//   - The history of a component is everything that it was made of, with all documents. It is a graph of nodes (support).
//   - An amendment replaces the record of an item. A plain amendment is the kind that only the registrant can make.
//   - A restatement (revision, as in [Amendment.IsRevision]) is the amendment that any owner can make under rules
//     version 5. An undo takes a restatement back. The type [Revision] is unrelated: it is a document that disagrees
//     with an earlier document.
//   - A part continues across a restatement unless its line is dropped. It keeps its origin if its origin documents
//     would not come to cover more goods or other goods. Otherwise the old part is replaced ([Former]).
//   - A replaced history (badPast, past) is the history of replaced parts. It counts against the parts that inherit it,
//     its heirs, and never in their favor. [Attestation.Past] is unrelated: it tells of the time before a registration.
//   - Doubts are what an heir copies from a replaced history: the disputed flag and the alternative origins.
//   - A registered lot ([Lot]) is a registered item, with everything that was split off it.
//   - A view is an item as it was at an earlier entry, the cut-off ([Graph.AsOf]). Its horizon is the last entry whose
//     restatement the view still shows.
//   - Late news is what became known upstream after the goods had moved on. Only version 2 of summaries has it.
//   - An edition is the version of summaries by whose rules a graph is read.
//   - A slip is a mistake that was corrected before anybody could rely on it. A value that is not a slip is firm.
//
// # Cost
//
// The package is pure: no I/O, clock or randomness, and no recursion however deep
// a lineage is. Building takes time and memory in proportion to the entries.
package provenance
