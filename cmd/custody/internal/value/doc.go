// Package value groups the single values that people type and read: weights, prices, goods and events as text, and
// errors with a code. Nothing here touches a file, the book or a node.
//
// Of the client's other folders, the group may import none.
package value
