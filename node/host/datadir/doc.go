// Package datadir keeps a node's data folder, which holds what one incarnation of the node remembers.
// It makes and replaces the folder's content so that a crash loses nothing, keeps the markers that forbid a start,
// and tells the operator what to do after a failure.
//
// The names of all files and folders in a data folder are in names.go. The content of a subfolder belongs to the
// package that fills it.
package datadir
