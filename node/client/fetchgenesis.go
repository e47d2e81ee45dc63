package client

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FetchGenesis asks the addresses in turn for the genesis file that has a fingerprint, in the form of
// [ledger.LedgerID.Fingerprint]. It does not log in, and trusts no server, because it checks the file against the
// fingerprint. If no address has the file, the error is an [*Unreachable].
func FetchGenesis(ctx context.Context, fingerprint string, addresses []string) ([]byte, error) {
	var causes []NodeError
	for _, address := range addresses {
		file, err := genesisAt(ctx, address)
		if err == nil {
			found := ledger.GenesisID(file).Fingerprint()
			if found == fingerprint {
				return file, nil
			}
			err = fmt.Errorf("its ledger has the fingerprint %s, expected %s", found, fingerprint)
		}
		causes = append(causes, NodeError{Node: address, Err: err})
	}
	return nil, &Unreachable{Causes: causes, Ended: context.Cause(ctx)}
}

func genesisAt(ctx context.Context, hostPort string) ([]byte, error) {
	conn, err := address{hostPort: hostPort}.connection(unpinned(), "")
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, attemptTimeoutDefault)
	defer cancel()
	status, err := custodyv1.NewLedgerServiceClient(conn).GetStatus(ctx, &custodyv1.GetStatusRequest{Genesis: true})
	if err != nil {
		return nil, classify(err).err()
	}
	return status.Genesis, nil
}
