// Package concurrent tests the shop app, the web API and syncs while they work on one book at the same time. All of them
// run in the test's process, so that the race detector sees them. All goods and businesses are made up.
package concurrent
