package typedgoods

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FormatGoods writes grades, measurements and numbers as Parse reads them. Species and photo are left out.
func FormatGoods(d *custodyv1.Description, numbers []*custodyv1.OutsideId) string {
	var said []string
	say := func(key, value string) {
		if strings.Trim(value, "0.") != "" {
			said = append(said, key+"="+strings.ReplaceAll(value, " ", "_"))
		}
	}
	say("shape", d.GetShape())
	say("colour", d.GetColour())
	say("clarity", d.GetClarity())
	say("cut", d.GetCut())
	say("length", parse.FormatMillimetres(d.GetLengthUm()))
	say("width", parse.FormatMillimetres(d.GetWidthUm()))
	say("height", parse.FormatMillimetres(d.GetHeightUm()))
	say("depth", parse.FormatPercent(d.GetDepthPermyriad()))
	say("table", parse.FormatPercent(d.GetTablePermyriad()))
	say("growth", words.Of(d.GetGrowth()))
	say("grade", words.Of(d.GetGrade()))
	for _, id := range numbers {
		kind := words.Of(id.Kind) // its last word is the key: laboratory-report, bar-serial
		say(kind[strings.LastIndex(kind, "-")+1:], id.Issuer+":"+id.Number)
	}
	return strings.Join(said, " ")
}
