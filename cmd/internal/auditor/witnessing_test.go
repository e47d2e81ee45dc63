package auditor

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditalarm"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// witnessingWatch is a stepped watch with a witness.
type witnessingWatch struct {
	*steppedWatch
	nodesAt uint64 // the size that the witness named last
}

func newWitnessingWatch(w auditortest.World, state string, giveUp merkle.Hash) *witnessingWatch {
	s := &witnessingWatch{steppedWatch: newSteppedWatch(w, state, time.Unix(1, 0))}
	s.options.Witness = WitnessOptions{Name: "audit.example.org", Listen: "127.0.0.1:0", GiveUp: giveUp}
	s.witness = must(startWitness(s.session))
	w.T.Cleanup(s.witness.close)
	return s
}

func (s *witnessingWatch) audit(w auditortest.World) {
	s.t.Helper()
	s.auditor.Sources = []audit.Source{w.Source()}
	report, convicted, err := s.round(s.t.Context())
	if err != nil || convicted {
		s.t.Fatalf("%+v, %v", report, err)
	}
	s.witness.afterRound(s.t.Context(), report, s.monitor)
	must(0, s.saveAndShow(report))
	must(0, s.store.SaveState(s.auditor.State))
}

// cosigns asks for a cosignature of a whole ledger, as a leader does.
func (s *witnessingWatch) cosigns(w auditortest.World) bool {
	for range 2 {
		request := checkpoint.AddCheckpoint{Old: min(s.nodesAt, w.Head.Size), Note: w.Note().Encode()}
		request.Proof, _ = merkle.ConsistencyProof(w, request.Old, w.Head.Size) // there is none from size 0
		answer := httptest.NewRecorder()
		s.witness.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/add-checkpoint", bytes.NewReader(request.Encode())))
		if answer.Code != http.StatusConflict {
			return answer.Code == http.StatusOK
		}
		s.nodesAt = must(checkpoint.ParseSize(answer.Body.Bytes()))
	}
	return false
}

// An audit without the witness has brought the state file beyond what the witness has cosigned.
func TestWitnessComparesWhatItsAuditHasPassed(t *testing.T) {
	start := auditortest.New(t)
	cosigned := start.Grown(1, time.Minute)
	for continues, later := range map[bool]auditortest.World{true: cosigned.Grown(2, time.Minute), false: start.Grown(3, time.Hour)} {
		state := filepath.Join(t.TempDir(), "state")
		watch := newWitnessingWatch(start, state, merkle.Hash{})
		if watch.cosigns(cosigned) {
			t.Fatal("the witness cosigns before its first audit")
		}
		if watch.audit(start); !watch.cosigns(cosigned) {
			t.Fatal("the witness does not cosign")
		}
		watch.witness.close()
		newSteppedWatch(start, state, time.Unix(1, 0)).step(later.Source())

		watch = newWitnessingWatch(start, state, merkle.Hash{})
		watch.audit(later)
		if watch.cosigns(later) != continues || watch.raises(auditalarm.WitnessBlocked) == continues {
			t.Errorf("continues is %t, and the alarms are %v", continues, watch.monitor.Alarms())
		}
	}
}

func TestWitnessFollowsARecoveryOnlyWithConsent(t *testing.T) {
	start := auditortest.New(t)
	lost := start.Grown(2, time.Minute)
	recovered := start.Grown(0, time.Hour)
	recovered.RecoverWithout(lost.Ledger)
	state := filepath.Join(t.TempDir(), "state")
	watch := newWitnessingWatch(start, state, merkle.Hash{})
	if watch.audit(lost); !watch.cosigns(lost) {
		t.Fatal("the witness does not cosign")
	}
	watch.audit(recovered)
	if watch.cosigns(recovered) || watch.cosigns(lost.Grown(1, time.Minute)) || !watch.raises(auditalarm.WitnessBlocked) {
		t.Fatalf("without consent: %v", watch.monitor.Alarms())
	}
	watch.witness.close()

	// The consent may stay on the command line.
	for range 2 {
		watch = newWitnessingWatch(start, state, lost.Root())
		recovered = recovered.Grown(1, time.Minute)
		if watch.audit(recovered); !watch.cosigns(recovered) || watch.raises(auditalarm.WitnessBlocked) {
			t.Fatalf("with consent: %v", watch.monitor.Alarms())
		}
		watch.witness.close()
	}
}

func TestAlarmsOfAWitness(t *testing.T) {
	start := auditortest.New(t)
	watch := newWitnessingWatch(start, filepath.Join(t.TempDir(), "state"), merkle.Hash{})
	watch.audit(start)
	if alarms := watch.monitor.Alarms(); alarms != nil {
		t.Errorf("at the start: %v", alarms)
	}
	watch.cosigns(start.Grown(1, time.Minute))
	watch.cosigns(start.Grown(1, time.Hour))
	watch.now = watch.now.Add(2 * time.Minute)
	watch.audit(start) // its checkpoint lacks the witness
	demands(t, watch.metrics(), `custody_audit_alarm{kind="witness-missing",source=""} 1`, `custody_audit_alarm{kind="witness-refused",source=""} 1`)
	if files, _ := filepath.Glob(filepath.Join(WitnessFolder(watch.options.State), "two-heads*")); len(files) != 1 {
		t.Errorf("evidence: %v", files)
	}
}
