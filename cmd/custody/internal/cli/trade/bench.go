package trade

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// benchFlags are the flags of 'custody transform' that only its tasks have.
type benchFlags struct {
	count             uint32
	mass, less        *custodyv1.Mass
	stone, old, metal string
	length, spool     workshop.Length
	lines             []string
}

func (f *benchFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	cli.Parsed(cmd, &f.count, workshop.ParseStones, "count", "assemble: the `number` of equal pieces; replace-stone: of old stones, or all")
	cli.Parsed(cmd, &f.mass, typedgoods.Weighed, "mass", "the `weight` of the old stones, the sized piece, the length, the melt or the treated goods")
	cli.Parsed(cmd, &f.less, typedgoods.Weighed, "less", "size: the `weight` of the metal taken off")
	cli.Parsed(cmd, &f.length, workshop.ParseLength, "length", "cut-length: the `length` cut off, such as 18in")
	cli.Parsed(cmd, &f.spool, workshop.ParseLength, "spool", "cut-length: the `length` on the spool before the cut")
	flags.StringVar(&f.stone, "stone", "", "replace-stone: the line or stock `number` of the old stone, if the piece has several kinds")
	flags.StringVar(&f.old, "old", "", "replace-stone: the old stone's `fate`: kept, broken or lost")
	flags.StringVar(&f.metal, "metal", "", "size: the line or stock `number` of the metal, if the piece has several")
	flags.StringArrayVar(&f.lines, "line", nil, "a line's number and the `values` that its record lacks, such as \"1 3.9g\"; may be repeated")
}

const (
	labelFlagNames   = " stock name price photo size note model"
	processFlagNames = "out add take remove file treatments country scales" + labelFlagNames
)

// taskFlagNames has the flags that describe each task.
var taskFlagNames = map[string]string{
	"replace-stone": "stone count mass old take add",
	"size":          "size mass less metal take add",
	"add":           "take add",
	"take-apart":    "line",
	"cut-length":    "length spool mass line" + labelFlagNames,
	"melt":          "mass line take add" + labelFlagNames,
	"assemble":      "count take add country" + labelFlagNames,
}

// isTask reports whether the command line asks for a task, as opposed to one event of a process.
func (f *benchFlags) isTask(name string) bool {
	switch name {
	case "melt":
		return f.mass != nil
	case "assemble":
		return f.count > 1
	}
	return taskFlagNames[name] != ""
}

// checkFlags refuses a flag of another task, which would be ignored.
func (f *benchFlags) checkFlags(cmd *cobra.Command, name string) (err error) {
	allowed := processFlagNames
	if f.isTask(name) {
		allowed = taskFlagNames[name]
	} else if name == "assemble" {
		allowed += " count"
	} else if name == "treat" {
		allowed += " mass"
	}
	all := strings.Fields(strings.Join(slices.AppendSeq([]string{processFlagNames}, maps.Values(taskFlagNames)), " "))
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if slices.Contains(all, flag.Name) && !slices.Contains(strings.Fields(allowed), flag.Name) {
			err = cli.Usage(cmd, "--%s does not go with this use of %s", flag.Name, name)
		}
	})
	return err
}

func (f *transformFlags) runTask(a *cli.App, cmd *cobra.Command, action *cli.Action, name string, items []string) error {
	if len(items) > 1 && (name == "take-apart" || name == "cut-length") {
		return cli.Usage(cmd, "%s takes one item; run it once for each", name)
	}
	action.TakesPart = true
	action.Print = func(r *outbox.Result) error {
		result := newTransformed(a, name, r)
		result.isTask = true
		return a.Print(result)
	}
	return action.Commit(a, func(*shop.Service) (_ request.Request, err error) {
		if err := f.resolve(a, items); err != nil {
			return request.Request{}, err
		}
		if f.Label, err = f.label.Read(a); err != nil {
			return request.Request{}, err
		}
		return f.task(name)
	})
}

func (f *transformFlags) task(name string) (request.Request, error) {
	with := workshop.Supplies{Add: f.Add}
	for _, item := range f.Items {
		with.Picks = append(with.Picks, workshop.Pick{Item: item, Take: f.Take[item]})
	}
	switch {
	case name == "assemble":
		return request.Of(workshop.Run{Count: f.count, Supplies: with, Country: f.Country, Label: f.Label}), nil
	case name == "melt":
		return request.Of(workshop.Melting{Supplies: with, Mass: f.mass, Found: f.lines, Label: f.Label}), nil
	case with.Picks[0].Take != nil:
		return request.Request{}, fault.New(fault.Invalid, "take", "expected the goods that go into the piece and how much, such as MEL=1")
	}
	piece := stock.Target{Item: f.Items[0]}
	with.Picks = with.Picks[1:]
	switch name {
	case "replace-stone":
		return request.Of(workshop.Replacement{
			Stone: f.stone, Count: f.count, Mass: f.mass, Old: workshop.Disposal(f.old), Supplies: with,
		}, piece), nil
	case "size":
		return request.Of(workshop.Sizing{Size: f.label.Size, Mass: f.mass, Less: f.less, Metal: f.metal, Supplies: with}, piece), nil
	case "take-apart":
		return request.Of(request.TakingApart{Found: f.lines}, piece), nil
	case "cut-length":
		cut := workshop.Cut{Length: f.length, Mass: f.mass, Spool: f.spool, Found: f.lines}
		return request.Of(request.Cutting{Cut: cut, Label: f.Label}, piece), nil
	}
	return request.Of(request.Addition(with), piece), nil
}
