package contract

import "context"

type finalKey struct{}

// WithFinal tells whoever proposes a write whether its caller waits for it to be final. That
// bears on when it is proposed, never on its outcome.
func WithFinal(ctx context.Context, waits bool) context.Context {
	if !waits {
		return ctx
	}
	return context.WithValue(ctx, finalKey{}, true)
}

// WaitsForFinal reads what WithFinal has set.
func WaitsForFinal(ctx context.Context) bool { return ctx.Value(finalKey{}) != nil }
