package evidence

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
)

// recovery is a restart of the ledger from one copy, which the caller has verified.
type recovery struct{ index, atMs uint64 }

// AddRecovery tells the trust of a verified recovery: the index of its entry, and its time in unix milliseconds.
// It is not to be called once the trust is in use.
func (t *Trust) AddRecovery(index, atMs uint64) {
	t.recoveries = append(t.recoveries, recovery{index, atMs})
}

// horizon is the final checkpoint up to which a trust knows all recoveries.
type horizon struct{ size, atSeconds uint64 }

// KnowsRecoveriesUntil says that the trust was told only of the recoveries below a final checkpoint, given by its size
// and by the time of its cosignatures in unix seconds. Both are 0 for a reader who has only a genesis or a policy file.
// Later heads then convict nobody. It is not to be called once the trust is in use.
func (t *Trust) KnowsRecoveriesUntil(size, atSeconds uint64) {
	t.horizon = &horizon{size, atSeconds}
}

// covers reports whether a head was signed before every recovery that the trust does not know. The time decides where
// there is one, because a recovery after a fork may drop the horizon's own checkpoint, and go on at a smaller size.
func (z *horizon) covers(h head) bool {
	if z == nil {
		return true
	}
	if !slices.ContainsFunc(h.signers, func(s signer) bool { return s.at != 0 }) {
		return h.note.Size <= z.size
	}
	return slices.ContainsFunc(h.signers, func(s signer) bool { return s.at != 0 && s.at <= z.atSeconds })
}

// excuseRecoveries lifts the conviction of each signer whose two heads a recovery may lie between. A recovery
// that declares no loss keeps the log's origin, so an honest node signs the dropped history and then the kept one.
func (t *Trust) excuseRecoveries(v *Verdict, heads headPair) {
	if len(v.Convicted) == 0 {
		return
	}
	if !t.horizon.covers(heads[0]) || !t.horizon.covers(heads[1]) {
		v.limit("that %s did wrong: after a recovery, an honest node signs the kept history, even if it signed the dropped one before. "+
			"Heads do not show a recovery. To settle that, check this file with members that are newer than both heads, from a node or a bundle",
			names(v.Convicted))
		v.Answerable = append(v.Answerable, v.Convicted...)
		v.Convicted = nil
		return
	}
	var convicted []Accused
	for _, a := range v.Convicted {
		first, second := heads[0].signedAt(a), heads[1].signedAt(a)
		at := slices.IndexFunc(t.recoveries, func(r recovery) bool {
			return r.mayLieBetween(first, second, heads[1].note) || r.mayLieBetween(second, first, heads[0].note)
		})
		if at < 0 {
			convicted = append(convicted, a)
			continue
		}
		v.Answerable = append(v.Answerable, a)
		v.limit("that %s did wrong: it may have signed one head before the recovery at entry %d and the other after it, as honest nodes do",
			a.Name, t.recoveries[at].index)
	}
	v.Convicted = convicted
	if len(convicted) > 0 && (t.horizon == nil || len(t.recoveries) > 0) {
		v.limit("that no recovery lies between the two heads, if this check was not told of that recovery, " +
			"or if a signer's clock was wrong, or it went on signing the dropped history after the recovery was prepared")
	}
}

// mayLieBetween takes the times of two signatures in unix seconds, where 0 is unknown, and the head of the second.
func (r recovery) mayLieBetween(before, after uint64, afterHead *checkpoint.Note) bool {
	at := r.atMs / 1000
	return before <= at && afterHead.Size > r.index && (after == 0 || after >= at)
}

// signedAt returns when somebody cosigned the head, or 0 if it only signed with a log key.
func (h head) signedAt(a Accused) (at uint64) {
	for _, s := range h.signers {
		if s.key.owner.name == a.Name {
			at = max(at, s.at)
		}
	}
	return at
}
