package main

import (
	"context"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// launch runs a command that starts the page, and returns the page.
func (pc *windowsPC) launch(output string, command ...string) (*exec.Cmd, *pageDealer) {
	ctx, cancel := context.WithTimeout(pc.t.Context(), 3*patience)
	pc.t.Cleanup(cancel)
	file := sure(os.Create(filepath.Join(pc.dir, output)))
	defer file.Close()
	cmd := exec.CommandContext(ctx, "wine", command...)
	cmd.Dir, cmd.Stdout = pc.dir, file
	cmd.Env = append(os.Environ(), "CUSTODY_HOME=Z:"+strings.ReplaceAll(pc.dir, "/", `\`))
	sure(0, cmd.Start())
	page := &pageDealer{t: pc.t}
	address := regexp.MustCompile(`http://\S+/\w{26}/`)
	for tick := time.Tick(100 * time.Millisecond); page.Address == ""; <-tick {
		page.Address = address.FindString(pc.read(output))
		if ctx.Err() != nil {
			pc.t.Fatalf("custody.exe printed no address: %s", pc.read(output))
		}
	}
	return cmd, page
}

// finds waits until a page matches a pattern, and returns the pattern's last group.
func (d *pageDealer) finds(path, pattern string) string {
	d.t.Helper()
	for end, tick := time.Now().Add(patience), time.Tick(100*time.Millisecond); ; <-tick {
		_, page := pageGet(d.Address + path)
		_, page, _ = strings.Cut(page, "<main")
		if found := regexp.MustCompile(pattern).FindStringSubmatch(page); found != nil {
			return found[len(found)-1]
		}
		if time.Now().After(end) {
			d.t.Fatalf("%q is not on the page %q:\n%.3000s", pattern, path, page)
		}
	}
}

// TestWindowsPage joins and sells through the page under Wine, where no key agent starts. All names are made up.
func TestWindowsPage(t *testing.T) {
	if *windowsProgram == "" {
		t.Skip("needs Wine and custody.exe; run 'make windows-test'")
	}
	office, pc := newOffice(t), newWindowsPC(t)
	process, page := pc.launch("first", filepath.Join(filepath.Dir(*windowsProgram), "explorer.exe"), "Z:"+strings.ReplaceAll(*windowsProgram, "/", `\`))
	page.finds("", "Join with an invitation")
	page.post("start/join", "invitation="+url.QueryEscape(office.invites("Corner Shop")))
	page.post("start/applicant", url.Values{"name": {"Corner Shop"}, "country": {"US"}, "passphrase": {testPassphrase}, "again": {testPassphrase}}.Encode())
	page.post("start/sheet", "printed="+page.finds("", `name="printed" value="(\w+)"`))
	office.admitsByWords("Corner Shop", page.finds("", `id="words">([a-z ]+)<`))
	page.finds("", "Next step")

	const stone = "carat=0.72&nature=natural&acquired=stock-before-joining&stock="
	job, _ := page.post("do/add?kind=stone", stone+"W-1") // the page has kept the key
	job, shown := page.post("do/sell", "price=4500USD&to=A+Customer&item="+page.finds(job, `href="item/(\w+)"`))
	if question := regexp.MustCompile(`name="question" value="(\w+)"`).FindStringSubmatch(shown); question != nil {
		page.post(job, "choice=yes&question="+question[1])
	}
	page.finds(job, "Sold")
	page.finds("sales", "A Customer")

	second, same := pc.launch("second", *windowsProgram, "open", "--launch", "--no-browser")
	if err := second.Wait(); err != nil || same.Address != page.Address {
		t.Errorf("a second launch ended with %v at %s, and the page is at %s", err, same.Address, page.Address)
	}
	pc.run(0, "", "lock")
	job, _ = page.post("do/add?kind=stone", stone+"W-2")
	page.finds(job, "Passphrase of your key")

	sure(http.PostForm(page.Address+"start/quit", nil)).Body.Close()
	if err := process.Wait(); err != nil {
		t.Errorf("after Quit: %v", err)
	}
}
