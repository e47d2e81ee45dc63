package dealer

import "github.com/custodyledger/custodyledger/ledger"

func (s *Service) DisputeNotes() (map[ledger.EventID]disputeNote, error) {
	return disputeNotes(s.Book)
}

var IsFailure = isFailure

const SheetNews = sheetNews

var IsSheetOutdated = sheetOutdated

var PlacesInEntries = placesInEntries
