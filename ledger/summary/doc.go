// Package summary decides what is true of an item: its goods, origin, route, owners, documents and concerns.
//
//	entries + advisories → provenance.Graph → Summary → every list, page, certificate, screening and declaration
//
// A summary has codes and numbers; package telling words them. Outputs choose how much to show, and never decide.
// Apart from a [Cause], which is not encoded, a summary has no id of a party, an item or an entry.
// The package is pure: it uses no I/O, clock or randomness.
//
// # Glossary
//
// This list adds to the glossary of package provenance. The comments use the words of the specification. Where the
// names in the code differ, they are given in parentheses. DESIGN.md follows one restatement through this package.
//
//   - A concern is a stop, a warning or a note about an item, or about one of its parts.
//   - A record is everything that the graph has on one part. A stage is an item that the part's material went through,
//     and a course is what all its stages add up to.
//   - The values of a part (traits) are its material, weight, countries and so on, as texts. A [Change] is one value
//     before and after an amendment. An upgrade is a change toward the more valuable.
//   - A restatement (revision) is the amendment that any owner can make. It is exposed if somebody may have relied on
//     the record before it, as after a sale. Only an exposed restatement warns of its upgrades.
//   - An edit is what one amendment did to one part. A part descends from an edit (own) if it consists of the edited
//     material. Other parts only share the edit, as part of a history that they inherited.
//   - A refill is a change from a value that was made unknown to the next value that the part was given.
//   - A retraction is a change that replaces a country, takes back "natural", or adds a treatment.
//   - A finding is adopted if a restatement has made the record agree with it.
//   - A change in one item of a registered lot is stale for other goods if they still have the old value. They then get
//     the warning [LotAmended].
//   - A fix is an amendment, a correction or a downgrade. The follow-ups of an amendment are its party's later fixes of
//     the same goods. A sequel is a second change in a warning, which leads on to the latest value.
//   - The earlier goods of a part are the parts in its history that restatements replaced.
//   - A predecessor (earlier record) is another item that stood for the same goods, such as a stone before a trade-in.
package summary
