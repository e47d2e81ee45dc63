// Package node runs one node of the custody ledger, or a read-only follower: it starts the services below, connects
// them, and stops them.
//
// The folders below it are the server and its client, in groups by role. The package comment of each group says what
// belongs there.
//
//	api        the gRPC services, and who may call them
//	web        HTTP: the check page, the log's tiles, metrics and health
//	replica    the node's copy of the ledger under consensus, and the calls between nodes
//	cosign     makes tree heads final, and gathers signatures on statements
//	store      the durable log and state
//	index      advisories and summaries, which are derived from the log
//	office     mail, invitations, and the logs of members and reads
//	host       the configuration, keys, data folder and backups
//	client     the client libraries, in Go and TypeScript
//	contract   what nodes and clients agree on beyond the protos
//	keyfile    private keys in encrypted files
//	nodetest   whole clusters for tests, the demo and the benchmark
//
// The group may import proto, ledger and consensus.
package node
