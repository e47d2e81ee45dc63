// Package origins has only tests: a seeded search for answers that land on the wrong goods.
//
// A made-up maker, wholesaler and shop each keep their own ledger. Their paperwork is untidy: numbers are missing,
// mistyped, transposed, reused and changed after the sale; goods are reordered, returned and kept as one lot; and
// answers come late or are corrected. A small model follows the true material, and answers the program's questions
// truthfully. After each round of requests and replies:
//
//  1. No goods have an origin that excludes the true one.
//  2. No goods have a country, producer or stop that belongs to other material.
//  3. Goods whose material is stopped have a stop or a warning.
//
// Over a whole run, at least 95 % of the origins that the maker knows must arrive.
//
// The model has one exception to the second rule: goods without a number may name what belongs to goods of the same
// description on the same invoice. It never transposes the numbers of such twins, since no program could notice that.
package origins
