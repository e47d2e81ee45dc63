package email

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"sync"

	"github.com/wneessen/go-mail"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

// problems tracks what is wrong with the server. A login proves nothing about sending, so only a
// delivered message clears a failure to send.
type problems struct {
	path string

	mu    sync.Mutex
	check string
	send  sendFailure
}

type sendFailure struct {
	Text string `json:"text"`
	// Relay is set if a recipient in another domain was refused. Mail within the sender's domain does not clear that.
	Relay bool `json:"relay,omitempty"`
}

func loadProblems(path string) *problems {
	p := &problems{path: path}
	if path != "" {
		content, _ := os.ReadFile(path)
		_ = json.Unmarshal(content, &p.send) // the next failure writes it again
	}
	return p
}

func (p *problems) text() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.check, p.send.Text)
}

func (p *problems) noteCheck(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.check = ""
	if err != nil {
		p.check = err.Error()
	}
}

func (p *problems) noteSend(err error, from, to string) {
	if isBadRecipient(err) || errors.Is(err, context.Canceled) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.check = ""
	outside := domain(from) != domain(to)
	switch {
	case err != nil:
		recipient := regexp.MustCompile("(?i)" + regexp.QuoteMeta(to))
		p.send = sendFailure{recipient.ReplaceAllString(err.Error(), "the recipient"), outside && failedAtRecipient(err)}
	case p.send.Text == "", p.send.Relay && !outside:
		return
	default:
		p.send = sendFailure{}
	}
	if p.path != "" {
		content, _ := json.Marshal(p.send)
		_ = keyfile.Write(p.path, content, 0o600) // the running node reports it regardless
	}
}

func failedAtRecipient(err error) bool {
	refusal, ok := errors.AsType[*mail.SendError](err)
	return ok && refusal.Reason == mail.ErrSMTPRcptTo
}

// serverFault matches replies about policy, the mail system or the sender (RFC 3463), and their usual
// wording without a code. Many servers hold these back until a recipient is named.
var serverFault = regexp.MustCompile(`(?i)[ "]([45]\.[37]\.\d+|[45]\.1\.[78]|421|530|sender|relaying|relay (not|access)|to relay|timeout)([ ",]|$)`)

// isBadRecipient reports whether a failure concerns one address only.
func isBadRecipient(err error) bool {
	return failedAtRecipient(err) && !serverFault.MatchString(err.Error())
}
