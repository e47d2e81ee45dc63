package dealer

var AmountCells = amountCells

var Flags = flags

var SaleToPay = saleToPay
