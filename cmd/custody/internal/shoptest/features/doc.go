// Package features has the tests of the features that need a running business. They share one test binary, because
// each would link the whole client and a node. A file's name begins with its feature.
package features
