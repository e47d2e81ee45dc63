package cli

import (
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
)

// ParsePrice is [money.Parse], with a sign such as $ read as the shop's own currency.
func (a *App) ParsePrice(text string) (money.Price, error) {
	return inLocale(a, text, money.Parse, format.Locale.ResolveSign)
}

// ParsePayment is [retail.ParsePayment], with a sign such as $ read as the shop's own currency.
func (a *App) ParsePayment(text string) (book.Payment, error) {
	return inLocale(a, text, retail.ParsePayment, format.Locale.ResolveSign)
}

// ParseDay is [retail.ParseDay], and also reads a date as the shop's country writes it.
func (a *App) ParseDay(text string) (time.Time, error) {
	return inLocale(a, text, retail.ParseDay, format.Locale.ResolveDate)
}

// inLocale opens the book for the shop's country only if the text cannot be parsed without it.
func inLocale[T any](a *App, text string, parse func(string) (T, error), resolve func(format.Locale, string) string) (T, error) {
	value, err := parse(text)
	if err != nil && a.shopIfAny() != nil {
		if resolved, err := parse(resolve(a.shop.Locale(), text)); err == nil {
			return resolved, nil
		}
	}
	return value, err
}
