// Package parse reads values as people type them and as lists and e-mails contain them.
package parse
