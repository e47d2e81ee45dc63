package joining

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Applicant is what the folder has about one invitation.
type Applicant struct {
	Number   uint64
	Admitted bool
	// Party is what the request claims, unverified. It is zero without a readable request.
	Party ledger.PartyID
	// Names are the invited name and the legal name, as far as they are given.
	Names []string
}

// Applicants reads the folder of a stopped node. It includes requests that a crash left without an invitation.
// issued is the highest number that an invitation ever had.
func Applicants(dir string) (all []Applicant, issued uint64, err error) {
	b, err := readBook(dir)
	if err != nil {
		return nil, 0, err
	}
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, 0, err
	}
	for _, i := range b.Invitations {
		all = append(all, Applicant{Number: i.Number, Admitted: i.State == custodyv1.InvitationState_INVITATION_STATE_ADMITTED})
		all[len(all)-1].addName(i.Name)
	}
	issued = b.Next - 1
	for _, file := range files {
		digits, isRequest := strings.CutSuffix(file.Name(), ".request")
		number, notNumber := strconv.ParseUint(digits, 10, 64)
		if !isRequest || notNumber != nil {
			continue
		}
		request, err := keyfile.ReadLimited(filepath.Join(dir, file.Name()), contract.JoinRequestBytesMax)
		if err != nil {
			return nil, 0, err
		}
		at, listed := b.byNumber(number)
		if !listed {
			at, all, issued = len(all), append(all, Applicant{Number: number}), max(issued, number)
		}
		all[at].read(request)
	}
	return all, issued, nil
}

func (a *Applicant) addName(name string) {
	if name != "" && !slices.Contains(a.Names, name) {
		a.Names = append(a.Names, name)
	}
}

// read takes what it can from a request, which is whatever the applicant sent.
func (a *Applicant) read(request []byte) {
	var file struct {
		Event     []byte `json:"event"`
		LegalName struct {
			Value string `json:"value"`
		} `json:"legal_name"`
	}
	var event custodyv1.Event
	if json.Unmarshal(request, &file) != nil || proto.Unmarshal(file.Event, &event) != nil {
		return
	}
	a.addName(file.LegalName.Value)
	if key, err := sign.ParsePublicKey(event.GetPartyAdmit().GetKey()); err == nil {
		a.Party = ledger.NewPartyID(key.ID())
	}
}

// Erase removes invitations and their requests from the folder of a stopped node, and the temporary files of
// interrupted writes. Their numbers are not used again. It is safe to repeat.
func Erase(dir string, numbers []uint64) error {
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	b, err := readBook(dir)
	if err != nil {
		return err
	}
	// The list goes first: a listed request that is missing would be damage.
	gone := func(i invitation) bool { return slices.Contains(numbers, i.Number) }
	if slices.ContainsFunc(b.Invitations, gone) {
		if err := b.change(func(next *book) { next.Invitations = slices.DeleteFunc(next.Invitations, gone) }); err != nil {
			return err
		}
	}
	var paths []string
	for _, file := range files {
		if strings.HasPrefix(file.Name(), ".") && file.Type().IsRegular() {
			paths = append(paths, filepath.Join(dir, file.Name()))
		}
	}
	for _, number := range numbers {
		paths = append(paths, b.requestPath(number))
	}
	for _, path := range paths {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("erase a request: %w", err)
		}
	}
	return keyfile.SyncDir(dir)
}
