package site

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/sshagent"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

const (
	bringBackOrGoOn = "Choose Backup under Settings to bring back your backup, or to go on without it."
	recordsReplaced = "A restore has replaced these records. You can only read them."
	replaceTheSheet = "Replace a lost recovery sheet, under Backup, makes a new one."
	checkTheStone   = "Check the stone against its report."
)

// NextSteps says what to do on the page after an error or warning. See reader.go for steps that depend on the reader.
var NextSteps = map[fault.Code]string{
	book.BadBook:       "If the file is damaged, restore it from your backup.",
	account.BadKeyFile: "If it is lost or damaged, you need your recovery sheet.",
	account.OldRules:   "Ask your association for that vote. Until then, you can still return goods, decline offers and report a theft.",

	sshagent.Absent:          "Start the agent. If it has a new socket, quit this program and open it again from where the agent is set up.",
	sshagent.Locked:          "Unlock the agent, add your key to it, or plug in your card. Then try again.",
	sshagent.LacksKey:        "Add the key to the agent, or plug in your card. Then try again.",
	sshagent.Silent:          "Look for a window or a card that waits for you. If there is none, restart the agent. Then try again.",
	sshagent.Refused:         "Try again, and confirm each signature or enter the PIN when the agent asks.",
	sshagent.BadSignature:    "The signature was not used. Check that the right card is plugged in, and restart the agent.",
	account.NotGovernanceKey: "Open this program with your key file.",

	business.MoveUpFirst: "To work in this archive, first run the command custody gov activate for it.",

	enroll.JoinRefused:           "Call your association. If it sends a new invitation, join with that.",
	business.ComputerNotAdmitted: "Take the answer file to the computer that made the invitation, and let this one in under Computers there.",
	business.ComputerRemoved: "To work here again, make an invitation under Computers on a computer that the business still uses, or use your recovery sheet " +
		"under Change business or recover. If you know of no removal, tell your association at once.",
	enroll.WrongCode:                 "Type the eight words that the first computer showed with this file.",
	enroll.ComputerInvitationExpired: "Make a new one under Computers on the first computer.",
	enroll.ComputerNotInvited:        "Computers shows who is in. You can make a new invitation there.",
	enroll.LedgerNotFound:            "If it is copied right, ask your association for its node's address.",
	enroll.RecoveryRefused:           "Check that recovery key and party id are from the same sheet. If they are, call your association: a restored ledger may have lost your admission, which it can record again.",
	enroll.UnknownKeptKey:            "Check it under Computers on the other computer. The recovery is not finished, and no key was canceled.",
	enroll.KeyNotSaved:               "The new key could not be saved, so nothing has changed. Free some space and try again.",
	enroll.KeyNotInstalled:           "The recovery is not finished, and no key was canceled. Try again; that is always safe.",
	enroll.KeysNotRevoked:            "The new key is saved, but old keys may still work. Try again; that is always safe.",

	planning.DuplicateNumber: checkTheStone,
	retail.AllPiecesGo:       "To sell fewer, go back and say how many.",
	planning.PaymentMismatch: "Check the amount.",
	planning.StolenNumber:    checkTheStone,
	core.KeysToBeReplaced:    "If that is wrong, run the command custody party object before that day, and call your association now.",

	planning.ItemPending:    "It is sent again by itself. Try again when Today no longer lists it.",
	planning.ItemChanged:    "Send the form again if you still want this.",
	business.UnknownItem:    "Look for it with Find.",
	business.MistypedItem:   "Use its stock number.",
	retail.SaleHeld:         "Under Sales, choose Record the sale or Cancel the sale.",
	business.UnknownPartner: "Ask them for the line under My card on their page, and paste it here.",
	retail.NoSale:           "If another computer sold it, try again when you are online. A sale to a dealer counts once it is received.",
	papers.AnswerNotFiled:   "Ask the supplier which is right. To get a link, correct the record, or adopt the proposal or file the answer if the item's page offers that.",
	origin.NoContraryAnswer: "Suppliers lists the answers that you have recorded.",
	business.NoLetterhead:   "Enter them under Letterhead.",
	papers.UnusablePhoto:    "Choose a JPEG or PNG under Change name, price or photo.",
	papers.LabelCount:       "Search with other words, so that fewer or other goods are chosen.",

	account.ClockJumped:    "If the clock is wrong, set it. If it is right, choose Enter today's date at the top of this page.",
	account.NoRoom:         "Your records are safe. Free 300 MB or more.",
	account.RecordsDamaged: "Bring back your backup under Change business or recover.",
	account.RecordsClosed:  "Nothing shows that they are damaged. Check that the disk can be written to, or restart the computer.",
	book.Inaccessible:      "Nothing shows that the book is damaged. Check that its disk can be written to, and open the program again.",
	book.NoLocks:           "Move it to a disk of this computer. To share it with another computer, invite that under Computers.",
	backup.SheetUnusable:   replaceTheSheet,
	backup.SheetPending:    "Keep both sheets. The change is finished as soon as your records open.",
	backup.SheetFinished:   "If you do not have that sheet, replace it now. " + replaceTheSheet,
	backup.SheetUndone:     "Destroy it if you have printed it. " + replaceTheSheet,
	enroll.AlreadyStarted:  "Choose it under All ways to start.",
	backup.Failed:          "Plug in its drive or free some space there, or choose another folder.",
	backup.TooLarge:        "Choose a folder on a drive in the format exFAT, NTFS or APFS.",
	backup.Deleted:         "Free some space there, or choose a folder on a larger drive.",
	backup.Offloaded: "Choose Download Now for the backup folder in the Finder, and try again. " +
		"To go on without those files, choose a backup file instead of the folder.",
	account.DatedAhead: "If the clock is wrong, set it. If it is right, choose Bring back my backup under Change business or recover, " +
		"with today's date and a folder that has a backup from before the wrong date. " +
		"Without such a backup, a new computer can still read the records: set its clock to the date of that entry while you bring them back.",
	planning.GoodsDatedAhead: "If the clock is wrong, set it. If it is right, try again after that time; other goods can be sold and changed now.",
	backup.Newer:             bringBackOrGoOn,
	backup.BookOlder:         bringBackOrGoOn,
	book.Missing:             bringBackOrGoOn,
	book.Replaced:            "Choose the restored records under Change business or recover.",
	enroll.SheetDateDoubtful: "If the clock is wrong, set it, and make the sheet again. If it is right, go on recording, and make the sheet 30 days after your first entry since the pause.",
	enroll.SheetDatedAhead: "If the clock is wrong, set it. If it is right, find that sheet, and choose a backup file from before the wrong date. " +
		"Without that sheet, no restore helps: the computer that has the records can still read them, and Start on my own begins new ones under another name.",
	backup.BookDamaged: "Choose Bring back my backup, on the first screen or under Backup. " +
		"If you have none, quit, move the book's file away and keep it, and open the program again.",
	core.SalesMissing: "Choose Change the sale on the page of each. To end this notice, choose Backup under Settings.",

	business.TextReworded:   "Correct it where you entered it.",
	core.BookIncomplete:     "To go on with the book as it is, choose Backup under Settings.",
	syncing.KeyRevived:      "Choose Backup under Settings now, and record the removal again.",
	syncing.KeyLost:         "Choose Backup under Settings to record it again.",
	syncing.AdmissionLost:   "Ask your association to record it again, or for a new invitation. Use that under Change business or recover.",
	business.SoldBefore:     "Choose Backup under Settings to see the lost entries.",
	business.EntriesLost:    "Choose Backup under Settings to see what to do about each.",
	business.LostInRecovery: "Choose Backup under Settings to see your lost entries and record them again.",

	papers.NotAsShipped: "Open Stock, select the goods of this invoice and what you made of them, and choose Declare origin. " +
		"Tell your customs broker that this declaration describes today's goods, and not the shipment.",
	papers.ConcernDeclared: "It is printed on the document. Settle it, or leave these goods out; their own pages say more.",
	papers.RecordCorrected: "The declaration says so as a warning and beside the origin. Its totals follow the record until you choose Put them on the record on Today.",
	papers.RecordMisread:   "Choose Correct them on Today, which amends the record where it still can. Then declare again.",
	papers.EarlierCountry: "No correction removes an earlier country. If it was a mistake, get your supplier's document of the true origin, " +
		"and ask your customs broker whether you may sign with it. Or leave these goods out.",
	papers.ConcernPrivate:        "Only you get this warning, but the declaration may show the facts behind it. Clear it up before you sign, or leave these goods out.",
	papers.StatementContradicted: "Do not sign the statement for these goods. If the record is wrong, correct it.",
	papers.StatementUnsupported:  "Ask your supplier for one, and file it on the page of the goods.",
	papers.StatementUnofficial:   "Ask your customs broker for the right text, and enter it under Wording of statements.",
	papers.ConcernRelated:        "The declaration says so too. Check whether it also applies to these goods.",
	papers.RuleFlags:             "Ask your customs broker or a lawyer before these goods go there.",
	papers.RuleUndecided:         "Get the missing facts from your supplier, or ask your customs broker.",
	papers.OriginMissing:         "You may say so. Under Suppliers you can ask those outside the ledger.",
	papers.InvoiceMissing:        "Enter it in the form.",
	papers.TariffMissing:         "Enter it in the form. Your customs broker knows it.",
	papers.ManufactureMissing:    "Enter it in the form.",
	papers.ExportMissing:         "Enter it in the form.",
	papers.G7Missing:             "Ask your customs broker. If you have the certificate, add it to the goods as a document.",
	papers.KimberleyMissing:      "Add it to the goods as a document, with its number, and declare again.",
	papers.LetterheadMissing:     "Enter them under Letterhead.",
	papers.RecordDiffers:         "Check which is right. If the record is, declare again without your own value.",
	papers.StatementWaived:       "Check the code: diamonds for jewelry are 7102.31 or 7102.39.",

	business.NothingToDeclare: "Add your goods first.",
	declaration.Ended:         "Leave it out, or declare what was made of it.",
	declaration.TooLarge:      "Declare the goods in several parts.",

	business.OfferEnded:     "Ask the sender to send it again.",
	business.DueTooEarly:    "Choose a later day.",
	business.DueTooLate:     "Choose an earlier day.",
	business.DueDatesDiffer: "Return them, and ask the owner to send them all with one due date.",

	retail.WeightGained:     "Weigh it again. If metal was added, leave the weight out and choose Add to the piece afterwards; for a new piece, enter what the setter added.",
	retail.NotPolishing:     "Check the weight and the goods, and ask whoever had them. Without a weight they can come back, and keep the recorded one.",
	registry.OwnEarlierItem: "For that, find it and choose Buy back or take a return.",

	business.ItemMissing:       "If it has turned up, choose Report found on its page.",
	business.OthersItemMissing: "Call its owner, who can report it found.",
	business.ItemWaiting:       "Look at the terms under Today, and answer there.",
	business.ItemSent:          "Wait for the answer, or choose Undo sending on its page.",
	business.ItemReleased:      "If it has come back, say so on its page.",
	business.ItemOut:           "Ask for it back, or choose Sold to them on its page.",
	business.ItemBorrowed:      "It is not yours. Ask the owner to sell it to you, or return it.",
	business.ItemInRepair:      "It belongs to your customer. Hand it back, or buy it from the customer first.",
	business.RepairOut:         "It belongs to your customer. Ask for it back.",
	business.ItemSet:           "Use the page of the piece instead.",
	shipping.GoodsBought:       "Open that invoice under Shipments, and return the goods for credit.",
	business.ItemInStock:       "It is in your stock.",
	business.ItemGone:          "Today shows what you have.",

	origin.UnknownSupplier:  "Suppliers lists those that you have noted.",
	origin.UnknownInvoice:   "Purchases lists your invoices.",
	origin.EarlierAnswer:    "To take the answer back, open Filed answers under Suppliers.",
	origin.SeveralInvoices:  "To change a number or a date, select the goods under Stock, and choose Note the supplier.",
	origin.NoGaps:           "Suppliers shows what is still unknown.",
	origin.ForeignAnswer:    "Ask the supplier for the workbook that you sent.",
	origin.UnknownRequest:   "Import it on the computer that wrote the request, or ask the supplier again.",
	origin.EmptyAnswer:      "Ask the supplier to fill in the yellow cells, or type in what it wrote under Suppliers.",
	origin.NoStandingAnswer: "Ask the supplier about these goods.",
	origin.SaysGrown:        "Do not sell them as natural. Have them tested, and correct the record if the supplier is right.",
	origin.SaysTooFew:       "Ask the supplier for an answer that names every country of the lot.",
	origin.Resold:           origin.ResoldAdvice,
	origin.NotCompared:      "Enter the same answer again in a few minutes.",
	origin.SaysContrary:     "Ask the supplier which is right. Until then your papers give both origins, the goods get no link or QR code, and members who bought them are warned.",
	origin.SaysMore:         "The rest of the answer counts, and your book keeps its file.",
	origin.SaysOwnName:      "The rest of the answer counts. If that is another firm, type the answer in, and say so under More details.",
	origin.NameUnfit:        "The rest of the answer counts. To record the name, type the answer in with a shorter or Latin form.",

	screening.GoodsFlagged:     "Get legal advice before you pay for these goods or pass them on.",
	screening.GoodsNotScreened: "Screen the stock later, under Screening.",
	screening.NoLists:          "Load one under Screening.",
	screening.NoMatch:          "The list has changed. Look under Screening again.",

	stockimport.ListUnconfirmed: "Choose the list again and answer for each group, or import the other lines.",
	stockimport.ListHasErrors:   "Correct the file and choose it again.",
	stockimport.ListUnclear:     "Choose the file again, and answer what is asked.",
	business.StockChanged:       "Choose the file again to see what is left to do.",
}

// reasonTexts replaces the sentences that were written for the command line.
var reasonTexts = map[ledger.Reason]string{
	ledger.MissingScope:       "This computer may not sign that; ask the owner.",
	ledger.DifferenceTooLarge: "Scales do not differ by so much. Weigh the goods again, and choose Fix a mistake if the recorded weight is wrong.",
	ledger.BadKey:             "The new key cannot be used.",
	ledger.MissingLegalName:   "The admission lacks the legal name.",
	ledger.UnknownRevokedKey:  "That is not a key of this business.",
	ledger.ExpiryInvalid:      "The time for an answer does not fit. Check this computer's clock.",
	ledger.MemoTermInvalid:    "Choose a due date in the next five years, and within your own term.",
	ledger.StalePrev:          "Something happened to these goods after you last looked. Check how they stand now, and decide again.",
	ledger.OwnGoods:           "These goods are your own, so there is nobody to return them to.",
	ledger.UnknownOffer:       "This is no longer open. Today shows what is waiting.",
	ledger.GoodsLeftInvalid:   "The dealer has the goods already.",
	ledger.ItemOutside:        "The goods are with somebody outside the ledger. Whoever gave them out must take them back first.",
	ledger.SetInPiece:         "This is set in a piece and moves with it. Use the page of the piece instead.",
	ledger.ReceiverIsHolder:   "The dealer has the goods already. Choose Sold to them on their page.",
	ledger.ProcessInvalid:     "These parts cannot be worked on in this way. Check what you named.",
	ledger.NotIssuer:          "You may not issue such a document yourself. Enter who did.",
	ledger.TwoBodiesRequired:  "Two associations decide this together.",
	ledger.ChangeInvalid:      "The change does not fit today's members.",
	ledger.ReferenceTaken:     "You have used this stock number before. Find those goods, or choose another number.",

	client.ReasonOutcomeUnknown: "It is not confirmed yet. It is sent again by itself, and Today lists it until then. Do not enter it a second time.",
	client.ReasonReadsClosed:    "Your key is locked. Unlock it under Today.",
	client.ReasonLoginEnded:     "Your login has ended, or a clock is wrong. Check this computer's time and try again. If that time is right, tell your association to check its node's clock.",
	client.ReasonRecorded:       "This is on the ledger already.",
}
