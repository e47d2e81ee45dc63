package declaration

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// codeOf returns the identifier of an enum value, such as "lab-grown", or "" for the zero value.
func codeOf(value protoreflect.Enum) string {
	switch {
	case value.Number() == 0:
		return ""
	case value == custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT:
		return "mined as a by-product" // a released value of origin_kind
	}
	return vocabulary.Name(value.Descriptor().Values().ByNumber(value.Number()))
}

// materialCode identifies what materialName words, such as "gem/ruby/natural/polished" or "metal/gold".
func materialCode(m rules.Matter) string {
	nature := codeOf(m.Nature)
	if m.NatureUnknown() {
		nature = unknown
	}
	return cmp.Or(words.Join("/", codeOf(m.Material), codeOf(m.Metal), m.Species, nature, codeOf(m.Stage)), "unlisted")
}

// dayOf returns the day of a ledger time, in UTC.
func dayOf(ms uint64) string { return time.UnixMilli(int64(ms)).UTC().Format(time.DateOnly) }
