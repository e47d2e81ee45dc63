// Package proof fetches and verifies bundles and logs, and exports verified copies.
package proof
