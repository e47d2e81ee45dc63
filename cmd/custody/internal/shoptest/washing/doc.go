// Package washing has only tests: a seeded search for ways to wash bad news out of goods. Made-up businesses taint some
// matter with a banned country, a recall or a finding, and trade and work on it through the exported services. A small
// model follows the matter. After each step, in lists and in a fresh screening:
//
//  1. Whoever owns tainted matter, or sold it to a customer, never sees it clear and without a stop or warning.
//     A treatment that was found may instead be stated in the record itself.
//  2. Honest goods are clear, and have no stop or warning, whatever strangers file on them.
//
// The model makes two exceptions to the first rule, both of which the design calls a note: what a buyer finds on its own
// part of a lot does not reach the other parts, and a later recall does not stop a melt of several lots. No step does
// what no ledger can detect (docs/reference/guarantees.md), and associations dismiss nothing. Add no other exception.
//
// Six seeds in seven are on rules version 5, where any owner fixes, undoes and proposes. A proposal is only in private
// books until it is adopted, so goods that it has tainted are not traded in, and its seller does not replace it.
//
// To search something new, add a row to operations or taints. A seed fixes the kind of ledger and the steps, as long as
// the rows stay the same and the services refuse the same requests.
package washing
