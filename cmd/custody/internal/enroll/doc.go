// Package enroll gets businesses and their computers onto a ledger: invitations, requests, admission and recovery.
//
// An operation that needs a decision has two steps. PlanX checks a request and returns what to show, with coded
// warnings; the plan's Commit carries it out. Nothing here prints, or names a command or flag.
//
// Join.Send, JoinComputer, JoinComputerFrom and RecoveryPlan.Commit switch the account to another profile, so nothing
// else may use the account while they run.
//
// Of the client's other folders, it may import value, files, local, paper, core and shop.
package enroll
