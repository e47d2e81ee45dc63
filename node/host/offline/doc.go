// Package offline does what custodyd's commands do outside the node's process: inspect, back up, restore, rejoin,
// recover, erase, and add a follower.
package offline
