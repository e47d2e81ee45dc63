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
// The quick tests play one placement of each row, and outputs for one item at a time see every seventh row.
// With CUSTODY_LONG_TESTS they see all, except assembly, the check page, and the show command for goods of others.
package agreement
