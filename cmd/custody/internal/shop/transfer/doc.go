// Package transfer puts the goods of one ledger on another: a declaration that is imported as a purchase, and the
// stock of a self-kept shop that joins an association. Both use Restate.
package transfer
