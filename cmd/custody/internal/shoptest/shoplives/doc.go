// Package shoplives has only tests: a seeded search for faults on the dealer's side. Three made-up businesses work
// through the exported services against a real node with closed reads, between kills, outages, restores and changes
// of keys. A model of what they were told is compared with their books and with the ledger.
//
// Shops on their own live apart, with a real custodyd: books are deleted, damaged and rolled back, clocks are wrong,
// and drives are unplugged or fill up. Every record that was ever in a good backup must stay restorable, and a restore
// must bring back the last backup and name whatever else the folder has. The quick run leaves these shops out.
//
// To search a new operation, add a row to operations or mishaps. A row arranges what it needs, so each one that
// returns has done its work. A seed fixes the steps; ids, timing and the moment of a kill differ between runs.
package shoplives
