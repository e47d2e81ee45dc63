package association

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

func routes() site.Routes[*visit] {
	return site.Routes[*visit]{
		"GET /{$}":            (*visit).showInbox,
		"GET /requests":       (*visit).showRequests,
		"GET /members":        (*visit).showMembers,
		"GET /reads":          (*visit).showReads,
		"GET /signatures":     (*visit).showDrafts,
		"GET /votes":          (*visit).showVotes,
		"GET /cases":          (*visit).showCases,
		"GET /accreditations": (*visit).showAccreditations,
		"GET /recalls":        (*visit).showRecalls,
		"GET /history/{item}": (*visit).showHistory,
		"GET /trace":          (*visit).showTrace,
		"GET /health":         (*visit).showHealth,
		"GET /phone":          (*visit).ShowPhoneCode,
		"GET /do/{form}":      (*visit).showForm,
		"POST /do/{form}":     (*visit).startJob,
		"GET /job/{job}":      (*visit).showJob,
		"POST /job/{job}":     (*visit).AnswerJob,
		"GET /job/{job}/file": (*visit).SendDownload,
		"GET /news":           (*visit).SendNews,
		"GET /live.js":        (*visit).SendScript,
		"GET /progress.js":    (*visit).SendScript,
		"GET /page.js":        (*visit).SendScript,
		"GET /controls.js":    (*visit).SendScript,
		"/":                   func(*visit) error { return site.ErrNoPage },
	}
}

// Screens lists the routes of an association's page, and its forms that have something to fill in.
func Screens() (all []site.Screen) {
	all = site.ScreensOf(routes())
	for _, f := range allForms() {
		if f.Button != site.LookAgain {
			all = append(all, site.Screen{Pattern: "/do/" + f.Name, Form: f.Name})
		}
	}
	return all
}

// Tabs returns the main navigation.
func (v *visit) Tabs() site.Navigation {
	tabs := site.Navigation{
		{Address: ".", Text: "Inbox", Icon: "today"},
		{Address: "requests", Text: "Requests", Icon: "buy"},
		{Address: "members", Text: "Members", Icon: "vendor"},
		{Address: "signatures", Text: "To sign", Icon: "doc", Folded: true},
		{Address: "votes", Text: "Votes", Icon: "count", Folded: true},
		{Address: "cases", Text: "Cases", Icon: "memo", Folded: true},
		{Address: "accreditations", Text: "Accreditations", Icon: "tick", Folded: true},
		{Address: "recalls", Text: "Recalls", Icon: "warning", Folded: true},
		{Address: "health", Text: "Health", Icon: "settings", Folded: true},
	}
	return v.MarkTab(tabs, map[string]string{"trace": "recalls", "history": "cases", "reads": "members"})
}

// IsLive reports whether the script keeps the page's content current.
func (v *visit) IsLive() bool { return v.R.URL.Path == "/" }
