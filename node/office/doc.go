// Package office groups what a node keeps for its association beside the ledger: the members' encrypted mail (mailbox),
// invitations (joining), the e-mail that the node sends, and the logs of members and of reads. Raft replicates none of
// it.
//
// Of the other folders of node, the group may import contract and keyfile.
package office
