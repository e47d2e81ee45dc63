package records

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/node/client"
)

const newsTimedOutSetting book.Setting = "news timeout" // when advisories or records last failed to arrive

// Records and advisories need a quorum and a current index, and no command may hang on them.
const (
	// NewsTimeout is the usual wait for advisories or summaries.
	NewsTimeout = 5 * time.Second
	// newsRetryTimeout replaces NewsTimeout for newsRetryPeriod after a request has timed out.
	newsRetryTimeout = 750 * time.Millisecond
	newsRetryPeriod  = 5 * time.Minute
	// recordTimeout is the wait for each further summary, once a quorum has answered.
	recordTimeout = 30 * time.Second
)

// UncheckedExpiry is the lifetime of a cached summary that no quorum has signed.
const UncheckedExpiry = time.Hour

// currentNewsTimeout returns the timeout for news, which is short if a recent request timed out. The caller calls
// ranOut if its own request times out.
func currentNewsTimeout(b *book.Book) (timeout time.Duration, ranOut func()) {
	text, _ := b.Setting(newsTimedOutSetting)
	if last, _ := time.Parse(time.RFC3339, text); time.Since(last).Abs() < newsRetryPeriod {
		return newsRetryTimeout, func() {}
	}
	return NewsTimeout, func() { business.Remember(b, newsTimedOutSetting, time.Now().Format(time.RFC3339)) }
}

// AwaitNews calls ask with the timeout for news.
func AwaitNews(ctx context.Context, b *book.Book, c *client.Client, ask func(context.Context) error) error {
	timeout, ranOut := currentNewsTimeout(b)
	limited, cancel := proof.WhileSignersRun(ctx, c, timeout)
	defer cancel()
	began := time.Now()
	err := ask(limited)
	if err != nil && ctx.Err() == nil && time.Since(began) > newsRetryTimeout {
		ranOut()
	}
	return err
}
