// Package identity keeps a node's identity folder, which outlives its data: the keys, the note of what the node has
// signed, and the certificates of its followers. It also makes the genesis from the founders' public parts, and
// finds the node among the proven members.
package identity
