// Package public serves a node's one public port: the check page over HTTPS, and dealers' gRPC calls.
//
//	                ┌─ a client of the ledger ─► Server.Dealers, where node/api shows the pinned key
//	ClientHello ────┤
//	                └─ anybody else ─► TLS with the site's certificate ─► rate limit ─► check page
//
// The two sides have separate limits on connections, so that a flood of one does not shut out the other.
package public
