// Package admin holds the commands for joining, keys, admission and votes.
package admin
