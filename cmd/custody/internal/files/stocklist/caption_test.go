package stocklist

import "testing"

func TestCaptions(t *testing.T) {
	const top = "sku,ct,color\nA1,1,G\n"
	checkAll(t, []expectation{
		{top + "MOISSANITE\nA2,2,D @heading=laboratory-grown", "", "asks kind:MOISSANITE[laboratory-grown other gem"},
		{top + "MOISSANITE\nA2,2,D @kind:MOISSANITE=laboratory-grown other gem", "A1 1.00 G | A2 laboratory-grown other 2.00 D", ""},
		{top + "CZ\nA2,2,D", "", "asks kind:CZ"},
		{top + "ENGAGEMENT RINGS\nHalo\nA2,2,D\nLoose\nA3,3,E", "", "asks kind:ENGAGEMENT RINGS[jewelry"},
		{top + "A2*,2,D\n* clarity enhanced", "", "asks treatment:* clarity"},
		{top + "A2*,2,D\n* clarity enhanced @treatment=filled", "A1 1.00 G | A2* 2.00 D F", ""},
		{top + "A2,2,D\nA2 is on memo @owner=not-own", "A1 1.00 G", "not your own stock"},
		{top + "All stones are lab grown", "", "asks kind:All"},
		{top + "LG-2,2,D", "", "asks kind:LG"},
		{top + "LGD2,2,D @kind:LGD=laboratory-grown", "A1 1.00 G | LGD2 laboratory-grown 2.00 D", ""},
		{"White sapphires\n" + top, "", "asks kind:White"},
		{"Earrings\n" + top, "", "asks kind:Earrings[jewelry"},
		{"Ruby Example Jewelry\n" + top + "Prices may change", "A1 1.00 G", ""},
		{"sku,ct,Nacre\nA1,7,Thick", "", "pearl]"},
	})
}

func TestTickMarksAreNoHeader(t *testing.T) {
	checkAll(t, []expectation{
		{"Stock #,Carat,Color,Web,Etsy,Fair,Insured,Photo\nA1,1,G,,,,,\nA2,2,D,x,x,x,x,", "A1 1.00 G | A2 2.00 D", ""},
	})
}

func TestAnswerLeavesOtherTopicsOpen(t *testing.T) {
	const list = "ct,gem,Bemerkung\n1,Rubin,synthetisch\n2,Saphir,Kommission"
	const asNature = list + " @column:bemerkung=nature @nature:Kommission=natural"
	checkAll(t, []expectation{
		{list, "", "nature owner note]"},
		{asNature, "", "asks owner:Kommission"},
		{asNature + " @owner:Kommission=not-own", "laboratory-grown ruby 1.00", "not your own stock"},
		{list + " @column:bemerkung=owner @owner:synthetisch=own", "", "asks kind:synthetisch"},
	})
}
