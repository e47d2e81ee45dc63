package client

// DealerOf joins a client and an author that have a test's clock, as NewDealer joins those that it makes.
func DealerOf(c *Client, author *Author) *Dealer { return dealerOf(c, author, nil) }

// PassOwnNodeRetry acts as if calls had begun at their present node for as long as reads stay at another association's.
func (c *Client) PassOwnNodeRetry() { c.firstSince.Add(-int64(ownNodeRetry)) }

// DecodeStep reads the events in a file of an outbox.
var DecodeStep = decodeStep
