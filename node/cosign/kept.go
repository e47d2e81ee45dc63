package cosign

import (
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// keptMax bounds the statements that are kept, about 700 bytes each.
const keptMax = 32_768

// keptStatements are the signed statements at the newest final size. A statement names its
// size, so that it holds until a larger one is final. Safe for concurrent use.
type keptStatements struct {
	mu    sync.Mutex
	size  uint64
	items map[ledger.ItemID]*custodyv1.FinalStatement
}

// get gives nil for a statement that is not kept.
func (k *keptStatements) get(final store.Final, item ledger.ItemID) *custodyv1.FinalStatement {
	k.mu.Lock()
	defer k.mu.Unlock()
	kept := k.items[item]
	if kept == nil || k.size != final.Size {
		return nil
	}
	// The checkpoint may have been cosigned anew since.
	return &custodyv1.FinalStatement{Note: final.Note, Payload: kept.Payload, Signatures: kept.Signatures}
}

func (k *keptStatements) put(final store.Final, item ledger.ItemID, stated *custodyv1.FinalStatement) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if final.Size < k.size {
		return
	}
	if final.Size > k.size || len(k.items) >= keptMax {
		k.size, k.items = final.Size, map[ledger.ItemID]*custodyv1.FinalStatement{}
	}
	k.items[item] = stated
}
