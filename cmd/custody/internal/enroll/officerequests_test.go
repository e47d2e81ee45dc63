package enroll

import (
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestRequestIsFoundByWordsOfItsName(t *testing.T) {
	var all []*application
	for i, name := range []string{"Lantern Jewelers", "Harbor Gems", "Harbor Gems, North", "7 Seas Gems"} {
		invitation := &custodyv1.Invitation{Number: uint64(i + 1), Name: name, State: custodyv1.InvitationState_INVITATION_STATE_REQUESTED}
		all = append(all, &application{Invitation: invitation})
	}
	for text, want := range map[string]uint64{"lantern": 1, "Harbor Gems": 2, "north": 3, "Harbor": 0, "Lant": 0, "7": 0, "": 0} {
		if found, err := findApplication(all, text); (err != nil) != (want == 0) || err == nil && found.Number != want {
			t.Errorf("%q: %v, %v; want request %d", text, found, err, want)
		}
	}
}
