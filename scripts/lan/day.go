package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"
)

// day is the trade of one day. Each step stops it if something is not as expected.
type day struct {
	ctx    context.Context
	out    io.Writer
	guilds [3]*machine
	anna   *machine // a dealer of guild-a
	ravi   *machine // a dealer of guild-b, her rival
	// auditor is listed by guild-c alone; stranger has the genesis file and nothing else.
	auditor, stranger *machine
	item              string // that Anna sells
}

const nodeConfiguration = `data_dir: data
identity_dir: identity
genesis: genesis.json
peer_listen: 0.0.0.0:7401
client_listen: 0.0.0.0:7402
`

func (d *day) run() error {
	for _, step := range []func() error{d.found, d.join, d.register, d.trade, d.prove, d.look, d.unplug} {
		if err := step(); err != nil {
			return err
		}
	}
	for _, dealer := range []*machine{d.anna, d.ravi} {
		fmt.Fprintf(d.out, "%s typed %d commands, which took %.1f seconds.\n", dealer.name, dealer.typed, dealer.took.Seconds())
	}
	return nil
}

func (d *day) tell(text string) { fmt.Fprintf(d.out, "\n# %s\n", text) }

// found has three associations found a ledger.
func (d *day) found() error {
	d.tell("Three associations found a ledger, each on its own machine. They send each other part.json, and one sends genesis.json.")
	countries := []string{"BE", "IN", "US"}
	parts := ""
	for i, guild := range d.guilds {
		id := string(rune('a' + i))
		if _, err := d.types(guild, 0, fmt.Sprintf("custodyd init node --id node-%s --association guild-%s.example.org --country %s --peer-address %s:7401 --client-address %s:7402 --dir identity --sheet sheet.txt",
			id, id, countries[i], guild.address, guild.address)); err != nil {
			return err
		}
		part := "part-" + id + ".json"
		if err := guild.give("identity/part.json", d.guilds[0], part); err != nil {
			return err
		}
		parts += " " + part
	}
	if _, err := d.types(d.guilds[0], 0, "custodyd init genesis --name ledger.example.org/trade"+parts); err != nil {
		return err
	}
	for i, guild := range d.guilds {
		if i > 0 {
			if err := d.guilds[0].give("genesis.json", guild, "genesis.json"); err != nil {
				return err
			}
		}
		if err := guild.write("custodyd.yaml", nodeConfiguration); err != nil {
			return err
		}
		if _, err := d.types(guild, 0, "custodyd init found --config custodyd.yaml"); err != nil {
			return err
		}
		fmt.Fprintf(d.out, "%s$ custodyd run --config custodyd.yaml &\n", guild.name)
		if err := guild.start("custodyd run --config custodyd.yaml", "custodyd.log"); err != nil {
			return err
		}
	}
	return d.await("the nodes to have a leader", func() bool {
		out, err := d.quiet(d.guilds[0], "custody status")
		return err == nil && strings.Contains(out, "leader")
	})
}

var (
	linkForm  = regexp.MustCompile(`custody-join:\S+|https?://\S+`)
	wordsForm = regexp.MustCompile(`(?m)^\s+([a-z]+ [a-z]+ [a-z]+ [a-z]+)\s*$`)
	itemForm  = regexp.MustCompile(`\b[0-9A-HJKMNP-TV-Z]{33}\b`)
)

// join brings both dealers onto the ledger.
func (d *day) join() error {
	d.tell("Each association invites a dealer, who joins with the link from the e-mail. They compare four words by telephone.")
	for i, dealer := range []*machine{d.anna, d.ravi} {
		name, country := []string{"Anna Example BV", "Ravi Example Ltd"}[i], []string{"BE", "IN"}[i]
		guild := d.guilds[i]
		out, err := d.types(guild, 0, "custody party invite --key identity/governance.key")
		if err != nil {
			return err
		}
		link := linkForm.FindString(out)
		joining, err := d.begins(dealer, fmt.Sprintf("custody join '%s' --name '%s' --country %s", link, name, country))
		if err != nil {
			return err
		}
		var words string
		if err := d.await("the four words", func() bool {
			if found := wordsForm.FindStringSubmatch(joining.said()); found != nil {
				words = found[1]
			}
			return words != "" || joining.over()
		}); err != nil {
			return err
		}
		if _, err := d.types(guild, 0, fmt.Sprintf("custody party admit '%s' --words '%s' --key identity/governance.key", name, words)); err != nil {
			return err
		}
		if err := d.ends(joining); err != nil {
			return err
		}
	}
	return nil
}

// register brings a stock list onto the ledger, with its headers as they are.
func (d *day) register() error {
	d.tell("Anna registers her stock list.")
	_, err := d.types(d.anna, 0, "custody import stock.csv --nature natural --currency USD")
	return err
}

// trade sells a stone to the rival.
func (d *day) trade() error {
	d.tell("She sells a stone to Ravi, who received its party id from him.")
	out, err := d.quiet(d.ravi, "custody party show")
	if err != nil {
		return err
	}
	party := itemForm.FindString(out)
	if out, err = d.types(d.anna, 0, "custody list --holder --ids"); err != nil {
		return err
	}
	item := itemForm.FindString(out)
	if _, err := d.types(d.anna, 0, fmt.Sprintf("custody send %s --to %s --mode sale", item, party)); err != nil {
		return err
	}
	if out, err = d.types(d.ravi, 0, "custody list --offered --ids"); err != nil {
		return err
	}
	if !strings.Contains(out, item) {
		return errors.New("what was sent is not in the list of what is offered")
	}
	_, err = d.types(d.ravi, 0, fmt.Sprintf("custody receive %s --wait final", item))
	d.item = item
	return err
}

// prove makes a file that convinces anybody.
func (d *day) prove() error {
	d.tell("He holds the proof of it in a file, which needs no node.")
	if _, err := d.types(d.ravi, 0, fmt.Sprintf("custody bundle %s --summary -o stone.summary", d.item)); err != nil {
		return err
	}
	out, err := d.types(d.ravi, 0, "custody verify stone.summary")
	if err == nil && !strings.Contains(out, "The summary verifies") {
		err = errors.New("the summary does not verify")
	}
	return err
}

// look has everybody else try to see it.
func (d *day) look() error {
	d.tell("A stranger with the genesis file sees that the ledger runs, and no trade.")
	if err := d.guilds[0].give("genesis.json", d.stranger, "genesis.json"); err != nil {
		return err
	}
	if _, err := d.types(d.stranger, 2, "custody show "+d.item); err != nil {
		return err
	}
	d.tell("Ravi sees nothing of Anna's other stones; she sees the stone as it was when she sold it.")
	if _, err := d.types(d.anna, 0, "custody show "+d.item); err != nil {
		return err
	}
	d.tell("Guild-b's operator sees everything that its node has, of the other associations' dealers too.")
	if _, err := d.types(d.guilds[1], 0, "custody --node unix:data/client.sock show "+d.item); err != nil {
		return err
	}
	d.tell("Guild-c lists an auditor in readers.yaml, who verifies everything on its node.")
	if err := d.guilds[0].give("genesis.json", d.auditor, "genesis.json"); err != nil {
		return err
	}
	out, err := d.types(d.auditor, 0, "custody key new auditor.key -o json")
	if err != nil {
		return err
	}
	key := regexp.MustCompile(`"public_key": "([0-9a-f]+)"`).FindStringSubmatch(out)
	if key == nil {
		return errors.New("the new key does not say its public half")
	}
	if err := d.guilds[2].write("readers.yaml", readersFile(key[1])); err != nil {
		return err
	}
	_, err = d.types(d.auditor, 0, fmt.Sprintf("custody audit --key auditor.key --node node-c=%s:7402", d.guilds[2].address))
	return err
}

func readersFile(key string) string {
	return fmt.Sprintf("readers:\n  - name: Auditor\n    role: auditor\n    key: %s\n    expires: %s\n", key, time.Now().AddDate(1, 0, 0).Format(time.DateOnly))
}

// unplug takes the machine of Anna's association off the network.
func (d *day) unplug() error {
	d.tell("The machine of guild-a loses its network, and the others go on without it. Anna's next command finds another node, and the one after it begins there.")
	if err := d.guilds[0].unplug(); err != nil {
		return err
	}
	if err := d.await("the other two to agree on a leader", func() bool {
		leads := regexp.MustCompile(`node node-[bc] at \S+ leader`)
		out, err := d.quiet(d.guilds[1], fmt.Sprintf("custody status --node %s:7402 --node %s:7402", d.guilds[1].address, d.guilds[2].address))
		return err == nil && leads.MatchString(out)
	}); err != nil {
		return err
	}
	for _, line := range []string{
		"custody show " + d.item + " -o json > /dev/null",
		"custody register --carat 0.31 --nature natural --acquired stock-before-joining --wait final",
	} {
		began := d.anna.took
		if _, err := d.types(d.anna, 0, line); err != nil {
			return err
		}
		fmt.Fprintf(d.out, "    (%.2f seconds)\n", (d.anna.took - began).Seconds())
	}
	return nil
}
