package play

// Mix says how often what happens: weights against each other, and Mistakes, the
// events in 100 that are wrong on purpose.
type Mix struct {
	Register  int // new goods
	Sales     int // sale, title alone, shares, answers to all offers
	Lending   int // memo, memo on, service, carrier, loan, return, reclaim
	Parts     int // parts of parcels, short acceptances
	Outside   int // release and re-enter, borders
	Splits    int // parcels split, sorted and unsorted
	Merges    int // up to five parents
	Cuts      int // cut and treat
	Melts     int // melt and refine
	Pieces    int // assemble, rework, disassemble
	Scales    int // reweigh, correct, void
	Papers    int // attest and withdraw
	Incidents int // dispute, ruling, hold, loss, theft, damage, suspension
	Groups    int // groups of GroupSize registrations or offers
	Wild      int // events made without looking
	Jewelry   int // rules version 3: unweighed pieces, filling in, downgrades, repairs, later documents
	Issuers   int // rules version 3: accreditations, reviews, recalls
	Fixes     int // rules version 4: amendments, voided sales, stones off a line, and all else that it adds
	Revisions int // rules version 5: restatements by any owner, and their undos
	Mistakes  int // percent

	GroupSize int
}

// Everything is a mix for tests: all there is, a third of it wrong.
var Everything = Mix{
	Register: 14, Sales: 20, Lending: 14, Parts: 6, Outside: 5, Splits: 6, Merges: 5, Cuts: 6, Melts: 5, Pieces: 8, Scales: 5, Papers: 9, Incidents: 8,
	Groups: 2, Wild: 8, Mistakes: 24, GroupSize: 4,
}

// Version3 is a mix for tests of a ledger under rules version 3, mostly of what that version adds.
var Version3 = Mix{
	Register: 8, Sales: 5, Lending: 3, Parts: 5, Outside: 5, Splits: 3, Merges: 1, Cuts: 1, Melts: 2, Pieces: 10, Scales: 3, Papers: 4, Incidents: 4,
	Wild: 3, Jewelry: 12, Issuers: 6, Mistakes: 6,
}

// Version4 is a mix for tests of a ledger under rules version 4, with much of what that version adds.
var Version4 = Mix{
	Register: 10, Sales: 5, Lending: 3, Parts: 5, Outside: 5, Splits: 5, Merges: 2, Cuts: 1, Melts: 1, Pieces: 6, Scales: 4, Papers: 5, Incidents: 4,
	Wild: 3, Jewelry: 10, Issuers: 3, Fixes: 12, Mistakes: 6,
}

// Version5 is Version4 with revisions, and with more pieces for them to reach into.
var Version5 = func() Mix {
	mix := Version4
	mix.Pieces = 12
	mix.Revisions = 30
	return mix
}()

// Plain is a mix of what most of the trade does most of the time.
var Plain = Mix{Register: 30, Sales: 60, Lending: 10}

// Trade is a mix of everything that people do, without mistakes.
var Trade = Mix{Register: 20, Sales: 30, Lending: 12, Parts: 4, Outside: 3, Splits: 6, Merges: 4, Cuts: 6, Melts: 4, Pieces: 4, Scales: 2, Papers: 8, Incidents: 1}

// action is something that people do; plan gives nil if nobody can do it now.
type action struct {
	name   string
	weight func(Mix) int
	plan   func(*World) *plan
}

var (
	mistakes []action
	actions  []action
)

// The lists are filled here because actions refer to each other's makers.
func init() {
	registers := func(m Mix) int { return m.Register }
	sales := func(m Mix) int { return m.Sales }
	lending := func(m Mix) int { return m.Lending }
	parts := func(m Mix) int { return m.Parts }
	outside := func(m Mix) int { return m.Outside }
	cuts := func(m Mix) int { return m.Cuts }
	melts := func(m Mix) int { return m.Melts }
	pieces := func(m Mix) int { return m.Pieces }
	scales := func(m Mix) int { return m.Scales }
	papers := func(m Mix) int { return m.Papers }
	incidents := func(m Mix) int { return m.Incidents }
	jewelry := func(m Mix) int { return m.Jewelry }
	issuers := func(m Mix) int { return m.Issuers }
	fixes := func(m Mix) int { return m.Fixes }
	actions = []action{
		{"register", registers, (*World).register},
		{"sell", sales, (*World).sell},
		{"answer", func(m Mix) int { return 2*m.Sales + m.Lending + m.Parts }, (*World).answer},
		{"decline or withdraw", func(m Mix) int { return m.Sales / 4 }, (*World).refuseOffer},
		{"sell the title", func(m Mix) int { return m.Sales / 5 }, (*World).sellTitle},
		{"share", func(m Mix) int { return m.Sales / 5 }, (*World).share},
		{"lend", lending, (*World).lend},
		{"give back", lending, (*World).giveBack},
		{"memo to sale", lending, (*World).memoToSale},
		{"reclaim", func(m Mix) int { return m.Lending / 3 }, (*World).reclaim},
		{"offer a part", parts, (*World).offerPart},
		{"accept a part", parts, (*World).acceptPart},
		{"release", outside, (*World).release},
		{"re-enter", outside, (*World).reenter},
		{"cross a border", outside, (*World).cross},
		{"split", func(m Mix) int { return m.Splits }, (*World).split},
		{"merge", func(m Mix) int { return m.Merges }, (*World).merge},
		{"cut", cuts, (*World).cut},
		{"treat", func(m Mix) int { return m.Cuts / 3 }, (*World).treat},
		{"melt", melts, (*World).melt},
		{"assemble", pieces, (*World).assemble},
		{"rework", func(m Mix) int { return m.Pieces / 2 }, (*World).rework},
		{"disassemble", func(m Mix) int { return m.Pieces / 3 }, (*World).disassemble},
		{"reweigh", scales, (*World).reweigh},
		{"correct", scales, (*World).correct},
		{"void", func(m Mix) int { return m.Scales / 3 }, (*World).void},
		{"attest", papers, (*World).attest},
		{"withdraw an attestation", func(m Mix) int { return m.Papers / 3 }, (*World).attestWithdraw},
		{"dispute", func(m Mix) int { return m.Incidents / 4 }, (*World).dispute},
		{"rule", func(m Mix) int { return m.Incidents / 2 }, (*World).rule},
		{"hold", func(m Mix) int { return m.Incidents / 4 }, (*World).hold},
		{"release a hold", func(m Mix) int { return m.Incidents / 3 }, (*World).holdRelease},
		{"incident", incidents, (*World).incident},
		{"suspend or sponsor", func(m Mix) int { return m.Incidents / 4 }, (*World).membership},
		{"group", func(m Mix) int { return m.Groups }, (*World).group},
		{"wild", func(m Mix) int { return m.Wild }, (*World).wild},
		{"register jewelry", jewelry, (*World).registerJewelry},
		{"register refined metal", func(m Mix) int { return m.Jewelry / 4 }, (*World).registerRefined},
		{"specify", jewelry, (*World).specify},
		{"downgrade", func(m Mix) int { return m.Jewelry / 2 }, (*World).downgrade},
		{"polish", func(m Mix) int { return jewelry(m) / 2 }, (*World).polish},
		{"repair", jewelry, (*World).repair},
		{"add unweighed parts", func(m Mix) int { return m.Jewelry / 2 }, (*World).addUnweighed},
		{"file a later document", jewelry, (*World).laterDocument},
		{"accredit", issuers, (*World).accredit},
		{"revoke an accreditation", func(m Mix) int { return m.Issuers / 2 }, (*World).revokeAccreditation},
		{"review", issuers, (*World).review},
		{"recall", func(m Mix) int { return m.Issuers / 3 }, (*World).recall},
		{"dismiss", func(m Mix) int { return m.Issuers / 3 }, (*World).dismiss},
		{"amend", fixes, (*World).amend},
		{"void a sale", func(m Mix) int { return m.Fixes / 2 }, (*World).voidSale},
		{"downgrade sold goods", func(m Mix) int { return m.Fixes / 3 }, (*World).downgradeSold},
		{"remove stones", fixes, (*World).removeStones},
		{"register cultivated goods", func(m Mix) int { return m.Fixes / 4 }, (*World).registerCultivated},
		{"refine scrap", func(m Mix) int { return m.Fixes / 4 }, (*World).refineScrap},
		{"declare a past", func(m Mix) int { return m.Fixes / 2 }, (*World).declarePast},
		{"restate", func(m Mix) int { return m.Revisions }, (*World).restate},
		{"undo a restatement", func(m Mix) int { return m.Revisions / 2 }, (*World).undoRestatement},
	}
	mistakes = wrongs()
}
