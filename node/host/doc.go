// Package host groups what a node has on its machine: the configuration, the identity folder with its keys, the data
// folder, backups, and the program's version. Package offline has the work on those while the node is stopped.
//
// Of the other folders of node, the group may import contract, keyfile, store, office, cosign, replica, api and web.
package host
