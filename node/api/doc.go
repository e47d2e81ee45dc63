// Package api serves LedgerService and AuditService of custody.v1 to clients.
//
// Whatever a client sends is taken for garbage until it is checked: requests
// are decoded by this package itself (a message that grpc's own codec cannot
// decode would be answered INTERNAL), bounded in size, count and time, and
// refused with a reason that is stable, the field at fault and what to do. A
// fault is never INTERNAL or UNKNOWN; a panic in a handler is this program's
// mistake, is answered UNAVAILABLE with the outcome unknown, and is reported to
// Config.OnFault.
//
// # Who may read what
//
// Package access decides, by its tables: who is calling, what the method shows, and what
// the caller is or was to the item. Public are what shows no contents: appending, a
// receipt with its proof by event id (whoever knows the id knows the event: it is a hash
// over 16 random bytes), tree heads, checkpoints, proofs, and the node's status.
//
// A caller shows a login certificate (package login), which is held against the node's own
// state at every call. A stream ends when a party or key behind its login changes; who
// still has rights opens it anew. Calls over the node's Unix socket are the operator's. An
// address proves nothing, and counts only with Config.LocalReads or Config.OpenReads.
//
// An item that the caller may not see does not exist for it: reads say so, and a refused
// write is judged again in a ledger without the item, so that not a word differs. An item
// that it had is as it was then; the state is worked out from the entries behind the one
// by which it lost it.
//
// JoinService is package joining's. Its callers are strangers with an invitation, or clerks
// of the association that runs the node.
//
// # Goroutines
//
//	verifiers        one a processor, from New to Shutdown: check signatures in batches
//	Serve            grpc's own, a connection and a call each
//	streaming call   one that handles it, watched by grpc's own
//	sessions         one that ends streams whose caller's rights have changed
//	AppendStream     one that reads, one a write in its window
//	promise          one a promised event, until it is recorded or refused; at
//	                 most a minute, and BackgroundWritesMax of them
//
// Below it is what decides on a call: who may read what (access), and the share of each client. Traces and notices of
// bad news are there too. Of the other folders of node, the group may import contract, store, office and index.
package api
