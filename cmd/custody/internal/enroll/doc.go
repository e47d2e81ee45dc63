// Package enroll gets businesses and their computers onto a ledger: invitations, requests, admission and recovery.
package enroll
