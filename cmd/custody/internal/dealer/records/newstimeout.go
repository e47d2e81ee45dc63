package records

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

const newsTimedOutSetting book.Setting = "news timeout" // when advisories or records last failed to arrive

// Records and advisories need a quorum and a current index, and no command may hang on them.
const (
	NewsTimeout      = 5 * time.Second
	newsRetryTimeout = 750 * time.Millisecond // for newsRetryPeriod after a timeout
	newsRetryPeriod  = 5 * time.Minute
	recordTimeout    = 30 * time.Second // for each request, once a quorum has answered
	UncheckedExpiry  = time.Hour        // of a summary that no quorum signed
)

// patience returns the timeout for news, which is short if the last one ran out, and a function to call if this one does.
func patience(b *book.Book) (timeout time.Duration, ranOut func()) {
	text, _ := b.Setting(newsTimedOutSetting)
	if last, _ := time.Parse(time.RFC3339, text); time.Since(last).Abs() < newsRetryPeriod {
		return newsRetryTimeout, func() {}
	}
	return NewsTimeout, func() { business.Remember(b, newsTimedOutSetting, time.Now().Format(time.RFC3339)) }
}

// AwaitNews calls ask with the timeout for news.
func AwaitNews(ctx context.Context, b *book.Book, ask func(context.Context) error) error {
	timeout, ranOut := patience(b)
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	err := ask(limited)
	if err != nil && ctx.Err() == nil && time.Since(began) > newsRetryTimeout {
		ranOut()
	}
	return err
}
