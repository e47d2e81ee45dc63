package retail

var AmountCells = amountCells

var Flags = flags

var SaleToPay = saleToPay
