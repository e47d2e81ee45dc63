// Package audit holds the commands that prove, verify and export.
package audit
