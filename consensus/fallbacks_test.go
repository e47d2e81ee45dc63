package consensus

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestAddressesAreTriedInTurn(t *testing.T) {
	ignoreNothing(t)
	n := newNetwork(t, "a", "b", "c")
	target, other := n.listen("b", nil).Addr().String(), n.listen("c", nil).Addr().String()
	var tried []string
	var triedMu sync.Mutex
	var firstDeadline time.Time
	var hasHearsay atomic.Bool
	hasHearsay.Store(true)
	client := n.listen("a", func(c *PeersConfig) {
		c.Address = func(string) (string, error) { return "swallows", nil }
		c.Fallbacks = func(string) []string {
			if hasHearsay.Load() {
				return []string{other, target}
			}
			return nil
		}
		c.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			triedMu.Lock()
			tried = append(tried, address)
			triedMu.Unlock()
			if address == "swallows" {
				firstDeadline, _ = ctx.Deadline()
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return new(net.Dialer).DialContext(ctx, network, address)
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
	defer cancel()
	conn, err := client.DialGRPC(ctx, "b")
	if err != nil || !slices.Equal(tried, []string{"swallows", other, target}) {
		t.Fatalf("tried %q: %v", tried, err)
	}
	defer conn.Close()
	if deadline, _ := ctx.Deadline(); !firstDeadline.Equal(deadline) {
		t.Errorf("the other addresses took %v from the first", deadline.Sub(firstDeadline))
	}

	client.CloseDetours()
	if _, err := conn.Write([]byte{0}); err != nil {
		t.Errorf("over an address that is still tried: %v", err)
	}
	hasHearsay.Store(false)
	client.CloseDetours()
	if _, err := conn.Write([]byte{0}); !errors.Is(err, net.ErrClosed) {
		t.Errorf("over an address that is no longer tried: %v", err)
	}
}
