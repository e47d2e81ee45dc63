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
// The package is pure: no I/O, clock or randomness, and no recursion however deep
// a lineage is. Building takes time and memory in proportion to the entries.
package provenance
