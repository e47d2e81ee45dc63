// Package trade holds a dealer's commands. Each parses its flags, calls the dealer service and prints.
package trade
