// Command lan runs a day's trade on seven machines of their own: three associations that
// compete and run a node each, two dealers, an auditor and a stranger. Every machine is a
// network namespace, so that no caller is local. It prints what everybody types and sees.
//
// With "members" it follows the runbook for changes of members instead.
//
// Everybody in it is made up. It needs root, and says so where it cannot run.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var err error
	switch args := os.Args[1:]; {
	case len(args) == 1 && args[0] == "load":
		err = load(ctx)
	case len(args) == 4 && args[0] == "members":
		err = runMembers(ctx, args[1], args[2], args[3])
	case len(args) == 2:
		err = run(ctx, args[0], args[1])
	default:
		err = errors.New("usage: lan PROGRAMS STOCK-LIST, or lan members PROGRAMS RELEASED-PROGRAMS GUIDES-FOLDER")
	}
	switch {
	case errors.Is(err, errNoNamespaces):
		fmt.Println("lan: skipped:", err)
	case err != nil:
		fmt.Fprintln(os.Stderr, "lan:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, programs, stock string) error {
	n, err := newNetwork(programs)
	if n != nil {
		defer n.close()
	}
	if err != nil {
		return err
	}
	d := &day{ctx: ctx, out: os.Stdout}
	for _, place := range []struct {
		name    string
		machine **machine
	}{
		{"guild-a", &d.guilds[0]}, {"guild-b", &d.guilds[1]}, {"guild-c", &d.guilds[2]},
		{"anna", &d.anna}, {"ravi", &d.ravi}, {"auditor", &d.auditor}, {"stranger", &d.stranger},
	} {
		if *place.machine, err = n.add(place.name); err != nil {
			return err
		}
	}
	list, err := os.ReadFile(stock)
	if err != nil {
		return err
	}
	if err := d.anna.write("stock.csv", string(list)); err != nil {
		return err
	}
	return d.run()
}
