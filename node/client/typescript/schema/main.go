// Schema prints the module schema.js, which the check page's verifier imports. The module is no file, because the
// page generates it from the .proto files and the vocabulary.
package main

import (
	"fmt"
	"log"
	"regexp"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/report/check"
)

func main() {
	declaration := regexp.MustCompile(`(?m)const schema = .*;$`).Find(check.Offline(ledger.LedgerID{}))
	if declaration == nil {
		log.Fatal("the check page declares no schema; see schemaModule in ledger/report/check")
	}
	fmt.Printf("export %s\n", declaration)
}
