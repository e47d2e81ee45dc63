// Package nodetest groups what runs whole clusters: real processes on this machine (localnet), a lying node
// (adversary), the simulation, and builds with a deliberate mistake (mistaketest). The demo and the benchmark use
// localnet too.
//
// Outside its tests, the group may import contract, client and host, of the other folders of node.
package nodetest
