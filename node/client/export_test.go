package client

// DealerOf joins a client and an author that have a test's clock, as NewDealer joins those that it makes.
func DealerOf(c *Client, author *Author) *Dealer { return dealerOf(c, author, nil) }
