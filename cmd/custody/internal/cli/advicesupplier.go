package cli

import "github.com/custodyledger/custodyledger/cmd/custody/internal/shop/supplier"

var supplierAdvice = advice{
	supplier.UnknownSupplier:  "'custody gaps' lists your suppliers, and 'custody bought' says from whom goods came.",
	supplier.UnknownInvoice:   "'custody purchases' lists your invoices.",
	supplier.NoGaps:           "'custody gaps' shows what is still unknown.",
	supplier.ForeignAnswer:    "Ask the supplier for the workbook that you sent, or write a new request with 'custody ask'.",
	supplier.UnknownRequest:   "If another of your computers asked, run 'custody book sync' there and here. Otherwise write a new request with 'custody ask'.",
	supplier.EmptyAnswer:      "Ask the supplier to fill in the yellow cells, or type in what it wrote with 'custody answer'.",
	supplier.AnswerHasErrors:  "Ask the supplier to correct that, or record the other rows with --on-bad-line skip.",
	supplier.NoStandingAnswer: "'custody gaps' shows the standing answers, and 'custody ask' writes a new request.",
}
