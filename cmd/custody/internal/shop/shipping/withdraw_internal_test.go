package shipping

import "testing"

func TestEachOutcomeOfAWithdrawalHasItsReason(t *testing.T) {
	for want, cases := range map[WithdrawalReason][][]LineState{
		AlreadyAccepted:  {{LineAccepted}, {LineHeld}, {LineReturned}, {LineWithdrawn, LineAccepted}},
		AlreadyDeclined:  {{LineDeclined}, {LineWithdrawn, LineDeclined}},
		AlreadyWithdrawn: {{LineWithdrawn}, {LineEnded, LineWithdrawn}},
		AlreadyEnded:     {{LineEnded}},
	} {
		for _, states := range cases {
			sh := &Shipment{}
			for _, state := range states {
				sh.Lines = append(sh.Lines, &ShipmentLine{State: state})
			}
			if got := sh.whyNotWithdrawn(); got != want {
				t.Errorf("%v: %s, want %s", states, got, want)
			}
			if sh.Incoming = true; sh.whyNotWithdrawn() != NotSender {
				t.Errorf("%v, received: %s", states, sh.whyNotWithdrawn())
			}
		}
	}
}
