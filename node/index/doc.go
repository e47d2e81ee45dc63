// Package index groups what a node derives from its log after the entries are applied: what speaks against each item
// (advisories), and the summaries that the node signs. All of it can be computed again, and no write waits for it.
//
// Of the other folders of node, the group may import contract and store.
package index
