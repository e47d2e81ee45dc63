package site

import (
	"bytes"
	"cmp"
	"errors"
	"mime"
	"net/http"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

// ErrNoPage is answered with status 404.
var ErrNoPage = errors.New("there is no such page, or not any more; go back to the first page")

// Visit is one request. The fields from Base on are for the frame around every page.
type Visit struct {
	server   *Server
	extended any // see Routes

	W   http.ResponseWriter
	R   *http.Request
	Tab string // the current one, if the path does not say it

	Base, Title, Business, Search string
	Phone                         bool   // the request came through the phone's entrance
	Follows                       string // the state of long work; the page reloads when that changes
	Outcome                       string // of long work, for the window's title
	News                          news
	Copy                          CopyState
	Content                       any
}

// Render executes a template with the page's visit, whose Content is content.
func (v *Visit) Render(name, title string, content any) error {
	own, _ := v.server.Shop.Settings.Letterhead() // an error of the book must be shown too
	v.Title, v.Content = title, content
	unnamed, _ := v.server.Page.Names()
	v.Business = cmp.Or(own.Name, unnamed)
	v.Copy = v.server.CopyState()
	v.News, _ = v.server.readNews() // as above
	return v.write(format.Locale(own.Country), name, v.extended)
}

func (v *Visit) write(l format.Locale, name string, data any) error {
	return look.Render(v.W, v.server.Page.Templates(l), name, data)
}

func (v *Visit) showError(err error) {
	if errors.Is(err, ErrNoPage) || errors.Is(err, business.ErrUnknown) {
		v.W.WriteHeader(http.StatusNotFound)
	} else {
		v.W.WriteHeader(http.StatusUnprocessableEntity)
	}
	_ = v.Render("error", "That did not work", v.server.Explain(err)) // the browser has gone
}

// Redirect leads to a path below Base.
func (v *Visit) Redirect(path string) error {
	http.Redirect(v.W, v.R, v.Base+path, http.StatusSeeOther)
	return nil
}

// Send answers with content for the browser to show.
func (v *Visit) Send(mediaType string, content []byte) error {
	v.W.Header().Set("Content-Type", mediaType)
	http.ServeContent(v.W, v.R, "", time.Time{}, bytes.NewReader(content))
	return nil
}

// SendScript sends the shared script that the path names.
func (v *Visit) SendScript() error {
	script, err := assets.ReadFile("assets" + v.R.URL.Path)
	if err != nil {
		return err
	}
	return v.Send("text/javascript", script)
}

// Download answers with a file for the browser to save.
func (v *Visit) Download(name, mediaType string, content []byte) error {
	v.W.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	return v.Send(mediaType, content)
}

// SendAttachment answers with a binary file whose name needs no quoting.
func SendAttachment(w http.ResponseWriter, name string, content []byte) {
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", "attachment; filename="+name)
	_, _ = w.Write(content) // the browser has gone
}
