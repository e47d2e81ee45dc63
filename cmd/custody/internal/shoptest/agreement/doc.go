// Package agreement has TestOutputsAgree, which plays every kind of news on one ledger and reads every output, and
// TestPapersAgreeWithTheRecord, which holds the papers of random goods against their summaries. TestGoldenOutputs
// compares the whole text of every output of one varied shop with the files in testdata/golden.
//
// TestOutputsAgree also generates histories (histories_test.go), and compares the outputs that answers_test.go lists
// with their signed summaries.
//
// A new concern needs a row in news_test.go, and a new output a line in outputs_test.go, answers_test.go,
// corrected_test.go and testdata/shop.txt. All goods and businesses are made up.
//
// Each row is played in every placement. The slowest outputs see only one placement of each row: summary files, the
// check page, and the show command for goods of others. Assembly sees that placement and the loose stone.
//
// With CUSTODY_QUICK_SEARCHES, TestOutputsAgree and TestEverySlip each play one slice of their cases.
package agreement
