// Package layout holds no code, only tests that keep the shape of the repository. The tables are in tables_test.go.
//
// The rules, each with its reason:
//
//  1. A group of packages imports only the sibling folders that the table and its package comment name. So what is
//     signed never depends on the node, and an audit can run without one.
//  2. No two sibling folders import each other, at any depth. A folder can then be read without those that use it.
//  3. Tests may import any package. A package whose name ends in "test" helps tests, and only tests import it.
//  4. Some libraries stand behind a fence: only one package may import them, in its tests too, so that they can be
//     replaced and reviewed in one place.
//  5. The packages that every node must run alike see no clock, randomness, file or network. They may take an
//     io.Reader, and name durations.
//  6. No cgo: the programs are static. No package is named util, common or helpers.
//  7. No later argument of cmp.Or has an effect, because Go evaluates it even after an earlier one failed.
//  8. Package node keeps only the running node, in at most nodeFilesMax files without tests.
package layout
