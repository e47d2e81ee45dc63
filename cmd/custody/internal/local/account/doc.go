// Package account is one user's access to a ledger: profile, key, key agent, login, known members and clients.
package account
