package contract

// Wait tells whoever proposes a write how long its caller waits. That bears on when the write is proposed and signed,
// never on its outcome.
type Wait uint8

// The caller waits until the write is committed, or until it is final.
const (
	UntilCommitted Wait = iota
	UntilFinal
)

// WaitOf returns the Wait of a request that does, or does not, ask for a final write.
func WaitOf(asksForFinal bool) Wait {
	if asksForFinal {
		return UntilFinal
	}
	return UntilCommitted
}
