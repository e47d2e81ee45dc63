package demo

import (
	"context"
	"encoding/json"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

// typed is what the program custody says of an event that it recorded, as JSON.
type typed struct {
	Event   string   `json:"event"`
	Item    string   `json:"item"`
	Outputs []string `json:"outputs"`
	Lost    []string `json:"lost"`
	New     struct {
		Item string `json:"item"`
	} `json:"new_item"`
}

// types has a party type a command that records an event.
func (p *play) types(ctx context.Context, party trade.Dealer, arguments ...string) typed {
	output := p.custody(ctx, 0, append(arguments, "--key", keyPath(party), "-o", "json")...)
	var result typed
	if err := json.Unmarshal([]byte(output.Text), &result); err != nil {
		failf("%s: %w:\n%s", output.Command, err, output.Text)
	}
	return result
}

// registers has a party register goods that it describes in one line.
func (p *play) registers(ctx context.Context, party trade.Dealer, acquired, line string, more ...string) string {
	result := p.types(ctx, party, append([]string{"register", "--acquired", acquired, "--is", line}, more...)...)
	return result.Item
}

// passes has an item sent and received, and gives the item that the receiver has.
func (p *play) passes(ctx context.Context, from, to trade.Dealer, item string, how ...string) string {
	p.types(ctx, from, append([]string{"send", item, "--to", to.Party().String(), "--mode"}, how...)...)
	received := p.types(ctx, to, "receive", item)
	if received.New.Item != "" {
		item = received.New.Item
	}
	return item
}
