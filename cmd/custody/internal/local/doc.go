// Package local groups what this computer keeps or checks for itself: the profile and key, the private book, backups,
// mail, screening rules, and verified proofs.
//
// Of the client's other folders, the group may import value and files.
package local
