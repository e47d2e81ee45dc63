// Package joining keeps an association's invitations, and the one request for admission
// that each may bring, on the association's own node and beside the ledger.
//
// A stranger with a code can make the node keep one request, of a bounded size; without a
// code, nothing. How many invitations there are is for the association, up to
// [InvitationsMax]. What is old is forgotten, but for requests that were admitted.
//
// # Why four words are enough
//
// The clerk signs keys that came over a network. Whoever changes them on the way, with the
// invitation or between two connections, shows the clerk another request than the dealer
// sent, and the words that the two compare by telephone are a hash over the request. Four
// words are 44 bits: somebody who may try requests until the words fit needs an hour. So
// nobody may try. A request is bound to its invitation by a hash before the node draws 32
// random bytes that go into the words, and an invitation takes one hash only. Whoever binds
// a false request learns its words afterwards, and they fit with a probability of 1 in 2⁴⁴.
//
// The random bytes are the node's. Against the association's own node the words prove
// nothing; it could find a request that fits.
//
// # Files
//
//	invitations.json   everything but the requests, replaced as a whole
//	NUMBER.request     one request, written before invitations.json names it
package joining
