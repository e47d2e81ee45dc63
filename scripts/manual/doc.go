// Package manual tests the manual in docs: it checks every link, runs the guides against the built programs, and
// takes the screenshots. CONTRIBUTING.md describes the format of a guide.
package manual
