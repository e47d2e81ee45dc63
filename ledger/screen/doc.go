// Package screen checks goods against a file of screening rules about countries,
// parties, producers, their owners, materials and sizes, at a date.
//
// # What the verdicts mean
//
// What a record leaves open has several possibilities: the mining country of a
// component is one of those it names, or any if it names none; its producer is the
// one it names, or anybody; a stone of a parcel that was not weighed by itself has
// any size that the parcel permits; a movement was at any time between the one its
// signer says and the one the ledger says. A possibility takes one of each, freely.
//
//	flagged       in every possibility some rule hits
//	clear         in no possibility a rule hits
//	undetermined  everything else
//
// There is no percentage in between: a parcel that may hold one stone of a listed
// country is undetermined, however small the share. What a rule file does not speak
// of is clear, and the result says that no rule covers it.
//
// An example: a rule flags diamonds from RU of 0.5 ct or more. Of ten stones from RU that
// weigh 3 ct together, the largest has between 0.3 ct (all alike) and 3 ct, which is a [Range].
// The rule hits in part of that range: undetermined. If they weigh 6 ct, the largest has at
// least 0.6 ct: flagged. If they weigh 0.4 ct: clear.
//
// A rule hits where all that narrows it holds (material, size, date ...), and any one
// of the things that it lists (countries, producers ...), unless an exemption is shown.
// An exemption has to be shown by the record; a possible one is none. An inconclusive rule never flags,
// and a stated-only rule ignores the possibilities that the record does not name.
//
// What is said below the level that a rule file asks for counts against the
// goods, never for them: {RU}, stated, is flagged where RU is listed, and {BW}, stated,
// may be anything where documents are asked for. The same holds for "recycled" with
// nothing behind it: a ledger cannot see what was in a crucible.
//
// A doubt is one possibility more, in which every rule that covers the goods hits: an
// unknown first producer, unless the rule file permits it; or
// goods that were away and came back unexamined.
//
// Bad news needs no rule: goods with an unsettled concern of their summary are never clear. Nor
// are goods with documents or ancestors whose later fate the graph does not show. Otherwise a sale would clear them.
// [Screener.Report] also calls nothing clear that lacks the late news of a signed summary.
//
// A [Watchlist] compares the names behind goods with sanctions lists. An equal name flags them, and a
// similar one leaves them undetermined until a person decides.
//
// The maker in a bar's serial counts as its refiner. The maker of a bar that was melted or cut up counts as once stated.
//
// Nothing that was stated is forgotten. Another origin that the record or a document gave all of a
// component can flag it. Any other country or name in its history leaves it undetermined. An unknown
// mass is any size, an unknown nature any nature, and the rest of an incomplete bill is never clear.
//
// Every component has a verdict of its own. The whole is flagged if one of its
// components is, clear if all are, else undetermined: components are independent of
// each other, so this is the same definition over the possibilities of the whole.
//
// The package is pure: no I/O, clock or randomness. It shows what a record says in the
// light of a file that somebody wrote; it is not legal advice.
package screen
