package released

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func massOf(micrograms uint64, unit custodyv1.Material) (m Mass) {
	one := Mass{Micrograms: micrograms}
	if micrograms == 0 {
		one.Unweighed = 1
	}
	m.add(one, unit)
	return m
}

func (m *Mass) add(more Mass, unit custodyv1.Material) {
	m.Micrograms = provenance.Sum(m.Micrograms, more.Micrograms)
	m.Unweighed += more.Unweighed
	m.Text = sumWeight(m.Micrograms, m.Unweighed > 0, unit)
}

// amount writes a mass exactly, in carats or grams.
func amount(m Mass, material custodyv1.Material) (number, unit string) {
	switch {
	case m.Micrograms == 0:
		return unknown, ""
	case isStone(material):
		return fmt.Sprintf("%d.%06d", m.Micrograms/200_000, m.Micrograms%200_000*5), "ct"
	}
	return fmt.Sprintf("%d.%06d", m.Micrograms/1_000_000, m.Micrograms%1_000_000), "g"
}

const weightUnknown = "weight unknown"

func exactWeight(micrograms uint64, m custodyv1.Material) string {
	if micrograms == 0 || micrograms > ledger.MassMicrogramsMax {
		return strconv.FormatUint(micrograms/1_000_000, 10) + " g"
	}
	number, unit := amount(Mass{Micrograms: micrograms}, m)
	return strings.TrimSuffix(strings.TrimRight(number, "0"), ".") + " " + unit
}

func sumWeight(micrograms uint64, unweighed bool, m custodyv1.Material) string {
	switch {
	case !unweighed:
		return exactWeight(micrograms, m)
	case micrograms == 0:
		return weightUnknown
	}
	return "more than " + exactWeight(micrograms, m)
}

func tagWeight(micrograms uint64, m custodyv1.Material) string {
	switch {
	case micrograms == 0:
		return weightUnknown
	case micrograms < 1000:
	case isStone(m):
		micrograms -= micrograms % 200
	case troyWeight(micrograms) != "":
		centigrams := (micrograms + 5000) / 10_000
		return fmt.Sprintf("%s (%d.%02d g)", troyWeight(micrograms), centigrams/100, centigrams%100)
	default:
		micrograms = (micrograms + 500) / 1000 * 1000
	}
	number, unit, _ := strings.Cut(exactWeight(micrograms, m), " ")
	whole, decimals, _ := strings.Cut(number, ".")
	return whole + "." + decimals + "00"[min(len(decimals), 2):] + " " + unit
}

func troyWeight(micrograms uint64) string {
	const (
		hundredth = 155_517_384 // of a pennyweight, in ten-thousandths of a microgram
		slack     = 20_000      // 2 µg, since each term of a sum was rounded
		ounce     = 2000        // in hundredths of a pennyweight
	)
	if micrograms%100 == 0 || micrograms > 100e9 {
		return ""
	}
	scaled := micrograms * 10_000
	n := (scaled + hundredth/2) / hundredth
	if n == 0 || max(scaled, n*hundredth)-min(scaled, n*hundredth) > slack {
		return ""
	}
	unit := " dwt"
	if n%ounce == 0 || n >= 5*ounce && n%20 == 0 {
		n, unit = n/20, " ozt"
	}
	return strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%02d", n/100, n%100), "0"), ".") + unit
}
