package typedgoods

import (
	"errors"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary/spelling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var refinerID = lazyregexp.New(`^CID\d{6}$`)

// RefinerID parses the id that the Responsible Minerals Initiative gives to a refiner.
func RefinerID(text string) (string, error) {
	id := spelling.Code(text)
	if !refinerID.MatchString(id) {
		return "", errors.New("expected an RMI id: CID and six digits")
	}
	return id, nil
}

// earlierItem returns the item that an id or the link on a certificate names. The link may have expired.
func earlierItem(text string) ([]byte, error) {
	if id, err := ledger.ParseItemID(strings.ToUpper(words.Unspaced(text))); err == nil {
		return id[:], nil
	}
	link, err := ledger.ParseShareLink(LinkToken(text))
	if err != nil {
		return nil, errors.New("expected an item id, or the whole link behind the QR code on its certificate")
	}
	return link.Item[:], nil
}

// LinkToken returns the part of a scanned or pasted link that a node reads.
func LinkToken(text string) string {
	text = strings.ToUpper(words.Unspaced(text))
	if end := strings.IndexAny(text, "?#"); end >= 0 {
		text = text[:end]
	}
	text = strings.TrimRight(text, "/")
	return text[strings.LastIndex(text, "/")+1:]
}

var (
	GrownNumber = lazyregexp.New(`^(LABGROWN)?(IGI)?LG\d`)
	GIANumber   = lazyregexp.New(`^\d{7,10}$`)
)

// ReportOf gives the laboratory and number of the goods' first report, such as "GIA 2141438171", or "".
func ReportOf(goods *custodyv1.ItemRegister) string {
	for _, id := range goods.GetOutsideIds() {
		if id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT {
			return id.Issuer + " " + id.Number
		}
	}
	return ""
}

// SerialOf gives the maker and number of a bar, such as "EXAMPLEREFINERY:1207", or "".
func SerialOf(goods *custodyv1.ItemRegister) string {
	for _, id := range goods.GetOutsideIds() {
		if id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL {
			return id.Issuer + ":" + id.Number
		}
	}
	return ""
}
