package concurrent

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli/trade"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	parties "github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestMain(m *testing.M) { os.Exit(programtest.Run(m)) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type object = map[string]any

// computer is a member's computer, on which 'custody serve' runs. Its methods are safe for concurrent use.
type computer struct {
	t      *testing.T
	party  string
	env    map[string]string
	token  string
	apiURL string
	appURL string // set by openApp
}

func newComputer(t *testing.T, n *localnet.Net, name string) *computer {
	// Admit the business.
	node := n.Nodes()[0]
	dealer := must(parties.NewDealer(n.LedgerID(), name))
	guild := must(parties.DealerOf(n.LedgerID(), node.Association, node.Governance))
	admission, _, err := dealer.Admit(guild, "BE", custodyv1.Role_ROLE_RETAILER)
	must(must(node.Client()).Append(t.Context(), must(admission, err)))

	// Give it a profile with its key.
	home := t.TempDir()
	passphrase := []byte("made up")
	must(0, os.WriteFile(filepath.Join(home, "passphrase"), passphrase, 0o600))
	profile := must(account.CreateProfile(home, "shop", account.Profile{Party: dealer.Party(), Association: node.Association}))
	must(0, os.WriteFile(profile.GenesisPath(), n.Genesis(), 0o600))
	key := keyfile.Key{Private: dealer.Key, Party: dealer.Party(), ReferenceSecret: make([]byte, keyfile.ReferenceSecretBytes)}
	must(0, keyfile.Create(profile.KeyPath(), key, passphrase, keyfile.Options{WorkFactor: 2}))
	c := &computer{t: t, party: dealer.Party().String(), env: map[string]string{
		"HOME": home, account.HomeVariable: home, "CUSTODY_AGENT": "off", "CUSTODY_NODE": node.ClientAddress,
	}}
	c.types("business", "--name", name, "--address", "1 Example Street")

	// Start the web API.
	c.token = strings.TrimSpace(c.types("serve", "token", "till", "--scopes=read,write,prices"))
	c.apiURL = c.start("serve", "--listen=127.0.0.1:0")["url"] + "/v1"
	return c
}

func (c *computer) openApp() { c.appURL = c.start("open", "--no-browser")["address"] }

// run runs a command line as the program's main function does, and demands that it succeeds.
func (c *computer) run(ctx context.Context, stdout io.Writer, args ...string) {
	a := &cli.App{In: strings.NewReader(""), Out: stdout, Err: c.t.Output(), Account: account.Account{
		Now: time.Now, Random: rand.Reader, Prompt: account.NoPrompt, Env: func(name string) string { return c.env[name] },
	}}
	args = append(args, "--passphrase-file", filepath.Join(c.env["HOME"], "passphrase"))
	if code := a.Run(ctx, args, trade.Business(a), trade.Inbox(a), trade.Open(a), trade.Serve(a)); code != 0 {
		c.t.Errorf("custody %q: exit code %d", args, code)
	}
}

func (c *computer) types(args ...string) string {
	var stdout strings.Builder
	c.run(c.t.Context(), &stdout, args...)
	return stdout.String()
}

// start runs a server until the test ends, and returns the addresses that it prints.
func (c *computer) start(args ...string) (addresses map[string]string) {
	printed, stdout := io.Pipe()
	go func() {
		defer stdout.Close()
		c.run(c.t.Context(), stdout, append(args, "-o", "json")...)
	}()
	output := json.NewDecoder(printed)
	must(0, output.Decode(&addresses))
	c.t.Cleanup(func() { must(io.Copy(io.Discard, printed)) }) // the output ends when the server has stopped
	return addresses
}

// call sends a request to the web API: a POST with an idempotency key if there is a body, or else a GET.
func (c *computer) call(path, key string, body object) (status int, answer []byte) {
	request := must(http.NewRequest(http.MethodGet, c.apiURL+path, nil))
	if body != nil {
		request = must(http.NewRequest(http.MethodPost, c.apiURL+path, bytes.NewReader(must(json.Marshal(body)))))
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Idempotency-Key", key)
	}
	request.Header.Set("Authorization", "Bearer "+c.token)
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	return response.StatusCode, must(io.ReadAll(response.Body))
}

// post is call for a request that must succeed.
func post[T any](c *computer, path, key string, body object) (result T) {
	status, answer := c.call(path, key, body)
	if status != http.StatusOK {
		c.t.Errorf("%s %v: status %d: %s", path, body, status, answer)
		return result
	}
	must(0, json.Unmarshal(answer, &result))
	return result
}

func get[T any](c *computer, path string) T { return post[T](c, path, "", nil) }

// page returns a page of the app once it is no longer busy. The app itself waits before it sends a busy page.
func (c *computer) page(path string) string {
	_, page := c.follow(must(http.Get(c.appURL + path)))
	return page
}

func (c *computer) follow(response *http.Response) (address, page string) {
	for {
		address, page = response.Request.URL.String(), string(must(io.ReadAll(response.Body)))
		response.Body.Close()
		if response.StatusCode >= http.StatusBadRequest {
			c.t.Errorf("%s: status %d: %s", address, response.StatusCode, page)
		}
		if response.StatusCode != http.StatusAccepted && !strings.Contains(page, "aria-busy") {
			return address, page
		}
		response = must(http.Get(address))
	}
}

var (
	question    = regexp.MustCompile(`name="question" value="(\w+)"`)
	problemCode = regexp.MustCompile(`data-code="([\w-]+)"`)
)

// submit sends a form of the app, and says yes to every question. It returns "done", or what went wrong.
func (c *computer) submit(form string, values url.Values) (outcome string) {
	job, page := c.follow(must(http.PostForm(c.appURL+"do/"+form, values)))
	for question.MatchString(page) {
		_, page = c.follow(must(http.PostForm(job, url.Values{"question": question.FindStringSubmatch(page)[1:], "choice": {"yes"}})))
	}
	if strings.Contains(page, ">Done<") {
		return "done"
	}
	if code := problemCode.FindStringSubmatch(page); code != nil {
		return code[1]
	}
	return page
}

// fill is submit for a form that must succeed.
func (c *computer) fill(form string, values url.Values) {
	if outcome := c.submit(form, values); outcome != "done" {
		c.t.Errorf("form %s %v: %s", form, values, outcome)
	}
}
