//go:build unix

package main

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

var confusingWords = regexp.MustCompile(`(?i)\b(I have it|released?|attest\w*|bill|bears? out|micrograms|no node)\b.{0,40}`)

// clickedComputer begins with an empty settings folder, and is used by clicks alone.
type clickedComputer struct {
	*browsertest.Browser
	t       *testing.T
	home    string
	env     []string
	process *exec.Cmd // nil unless the page runs
	address string

	clicks int // on links, buttons, boxes, lists and file choosers
	typed  int // fields

	onScreen func() // after each click; may be nil
}

func newClickedComputer(t *testing.T, b *browsertest.Browser) *clickedComputer {
	c := &clickedComputer{Browser: b, t: t, home: t.TempDir()}
	c.env = []string{"HOME=" + c.home, "CUSTODY_HOME=" + c.home}
	t.Cleanup(func() {
		if c.process != nil {
			_ = errors.Join(c.process.Process.Signal(os.Interrupt), c.process.Wait())
		}
		_ = c.command("lock").Run()
		stopOwnNodes(c.home)
	})
	return c
}

func (c *clickedComputer) command(args ...string) invocation {
	cmd := newInvocation(c.t, c.home, c.env, args...)
	cmd.Stderr = os.Stderr
	return cmd
}

// doubleClick does what a launcher does, and reports whether the page was running already.
func (c *clickedComputer) doubleClick() (reused bool) {
	cmd := c.command("open", "--launch", "--no-browser", "-o", "json")
	out := sure(cmd.StdoutPipe())
	sure(0, cmd.Start())
	var page struct {
		Address string
		Reused  bool
	}
	sure(0, json.NewDecoder(out).Decode(&page))
	if page.Reused {
		sure(0, cmd.Wait())
	} else {
		c.process = cmd.Cmd
	}
	c.address = page.Address
	c.Open(c.address)
	return page.Reused
}

func (c *clickedComputer) quit() {
	c.t.Helper()
	c.Click("Quit", "Quit now")
	c.Shows("The app is closed")
	if err := c.process.Wait(); err != nil {
		c.t.Errorf("after Quit: %v", err)
	}
	c.process = nil
}

func (c *clickedComputer) Click(texts ...string) {
	c.t.Helper()
	for _, text := range texts {
		c.clicks++
		c.Browser.Click(text)
		page := c.Text()
		checkNoCommandLine(c.t, page)
		if found := confusingWords.FindString(page); found != "" {
			c.t.Errorf("after %q, the page says: %s", text, found)
		}
		if c.onScreen != nil {
			c.onScreen()
		}
	}
}

func (c *clickedComputer) enter(label, value string) { c.t.Helper(); c.typed++; c.Fill(label, value) }
func (c *clickedComputer) pick(label, value string)  { c.t.Helper(); c.clicks++; c.Fill(label, value) }

func (c *clickedComputer) chooseFile(label string, content []byte) {
	c.t.Helper()
	c.clicks++
	c.Choose(label, "made-up", content)
}

// press clicks what leads to no other page.
func (c *clickedComputer) press(selector string) {
	c.clicks++
	browsertest.Eval[bool](c.Browser, `selector => (document.querySelector(selector).click(), true)`, selector)
}

func (c *clickedComputer) textOf(selector string) string {
	c.Text()
	return browsertest.Eval[string](c.Browser, `selector => document.querySelector(selector).innerText`, selector)
}

func (c *clickedComputer) download() []byte {
	c.clicks++
	_, content := pageGet(browsertest.Eval[string](c.Browser, `() => document.querySelector('a[download]').href`))
	return []byte(content)
}

// comesTo waits until the page has gone on by itself.
func (c *clickedComputer) comesTo(text string) {
	c.t.Helper()
	end := time.Now().Add(patience)
	for tick := time.Tick(50 * time.Millisecond); time.Now().Before(end) && !strings.Contains(c.Text(), text); <-tick {
	}
	c.Shows(text)
}

func (c *clickedComputer) choosePassphrase() {
	c.enter("New passphrase", pagePassphrase)
	c.enter("The same again", pagePassphrase)
}

// filesWith returns the files in the settings folder that contain a text.
func (c *clickedComputer) filesWith(text string) (found []string) {
	sure(0, filepath.WalkDir(c.home, func(path string, _ fs.DirEntry, _ error) error {
		if content, _ := os.ReadFile(path); strings.Contains(string(content), text) {
			found = append(found, path)
		}
		return nil
	}))
	return found
}

// makesKey goes from the first page to the recovery sheet, and returns that as text.
func (c *clickedComputer) makesKey(invitation string) (sheet string) {
	c.t.Helper()
	c.Inspect("start")
	c.Click("Join with an invitation")
	c.enter("Paste the invitation", invitation)
	c.Inspect("start-join")
	c.Click("Continue")
	c.choosePassphrase()
	c.Inspect("start-applicant")
	c.Click("Make my key")
	c.Inspect("start-sheet")
	return browsertest.Eval[string](c.Browser, `() => [...document.querySelectorAll('.recovery div')]
		.map(line => line.firstChild.innerText + ' ' + line.lastChild.innerText).join('\n')`)
}

// printsSheet goes on to the four words, and returns them.
func (c *clickedComputer) printsSheet() (words string) {
	c.t.Helper()
	browsertest.Eval[bool](c.Browser, `() => (window.print = () => { window.printed = true; }, true)`)
	if c.press("#print"); !browsertest.Eval[bool](c.Browser, `() => window.printed === true`) {
		c.t.Error("Print does not print")
	}
	c.Print("start-sheet", 1)
	c.press("[name=printed]")
	c.Click("Continue")
	c.comesTo("four words")
	c.Inspect("start-wait")
	return c.textOf("#words")
}

func (d *desktop) invites(name string) string {
	return d.types("custody party invite --country US --name '" + name + "'")
}

func (d *desktop) admitsByWords(name, words string) {
	d.types("custody party admit '" + name + "' --words '" + words + "'")
}

// joins goes from the first page to the shop's, and returns the recovery sheet.
func (c *clickedComputer) joins(office *desktop, name string) (sheet string) {
	c.t.Helper()
	sheet = c.makesKey(office.invites(name))
	office.admitsByWords(name, c.printsSheet())
	c.comesTo("Next step")
	return sheet
}

func (c *clickedComputer) addsStone(stock string) {
	c.t.Helper()
	c.Click("Add goods", "Loose stones")
	c.enter("Carat", "0.72")
	c.enter("Your stock number", stock)
	c.pick("Natural or grown", "natural")
	c.pick("How", "already in stock")
	c.Click("Sign and add")
}

// keepsSecrets checks what the start has left on disk, and that a second double-click reuses the page.
func (c *clickedComputer) keepsSecrets(sheet string) {
	key, _, _ := strings.Cut(strings.Split(sheet, "Recovery key ")[1], "\n")
	if found := c.filesWith(key); found != nil {
		c.t.Errorf("the recovery key is in %v", found)
	}
	if address := c.address; !c.doubleClick() || c.address != address {
		c.t.Error("a second double-click did not lead to the running page")
	}
	if mode := sure(os.Stat(filepath.Join(c.home, "page.address"))).Mode(); mode.Perm() != 0o600 {
		c.t.Errorf("the page's address is in a file of mode %v", mode)
	}
}

func addSecondComputer(first, second *clickedComputer) {
	first.Click("Computers", "Invite a computer")
	first.enter("Name", "Front desk")
	first.pick("Rights", "counter")
	first.Inspect("computer-invite")
	first.Click("Make the invitation")
	first.Inspect("computer-invitation")
	words, invitation := first.textOf("#words"), first.download()

	second.doubleClick()
	second.Click("Add this computer")
	for _, typed := range []string{"other words", words} {
		second.chooseFile("The invitation", invitation)
		second.enter("Its eight words", typed)
		second.choosePassphrase()
		second.Inspect("start-computer")
		second.Click("Make my key")
		second.Shows(map[bool]string{false: "do not open the file", true: "Take the answer back"}[typed == words])
	}
	second.quit()
	second.Inspect("start-closed")
	second.doubleClick()
	second.Inspect("start-answer")
	answer := second.download()

	first.Open(first.address)
	first.Click("Computers", "Let a computer in")
	first.chooseFile("The answer", answer)
	first.Click("Sign and let it in")
	first.Shows("Front desk is in")

	second.Open(second.address)
	second.comesTo("Next step")
	second.Click("Unlock it", "Continue")
	second.enter("Passphrase", pagePassphrase)
	second.Click("Unlock", "Today")
	second.comesTo(" in stock")
	second.Click("Stock")
	second.comesTo("C-1")
	second.Click("Computers")
	second.Shows("may not let others in")

	first.Open(first.address)
	first.Click("Computers")
	first.Inspect("computers")
	first.Click("Remove", "Continue")
	first.Shows("Remove Front desk?", "not synced yet", "stock labels")
	first.Inspect("computer-remove")
	first.Click("Yes", "Computers")
	first.Hides("Front desk")
}

func recoverBySheet(c *clickedComputer, sheet string) {
	c.doubleClick()
	c.Click("Recover with the sheet")
	c.enter("Recovery key", "mistyped")
	c.Click("Continue")
	c.Shows("compare it with the sheet")
	c.Inspect("start-recover")
	c.enter("Recovery key", "")
	c.chooseFile("Or choose", []byte(sheet))
	c.Click("Continue")
	c.Shows("cancels the keys", "stock labels")
	c.choosePassphrase()
	c.Inspect("start-new-key")
	c.Click("Replace my keys")
	c.Shows("Canceled: 1 old key", "back from its backup")
	c.Inspect("start-recovered")
	c.Click("Go to my shop")
	c.comesTo(" in stock")
	c.Click("Stock")
	c.Shows("Corner Shop", "C-1")
	c.addsStone("L-1")
	c.Shows("Done")
}

// askForNewKeys is what a member does that has lost its sheet too. The association signs its first file.
func askForNewKeys(c *clickedComputer, office *desktop, lost enroll.RecoverySheet) {
	c.doubleClick()
	c.Click("Recover with the sheet", "ask for new keys")
	c.Inspect("start-lost-keys")
	c.enter("Business", lost.Business)
	c.enter("Party id", lost.Party)
	c.enter("Association", localnet.MadeUp()[0].Association)
	c.enter("Fingerprint", lost.Fingerprint)
	c.enter("Address of its node", lost.Nodes[0])
	c.choosePassphrase()
	c.Click("Make my key")
	c.Shows("Send both files")
	c.Inspect("start-key-request")
	_, notice := pageGet(browsertest.Eval[string](c.Browser, `() => document.querySelector('a[download]').href`))
	office.write("notice", notice)
	office.types("custody countersign notice --yes")
	c.press("[name=printed]")
	c.Click("Continue")
	c.comesTo("new key is not in force yet")
	c.Click("Unlock it", "Continue")
	c.enter("Passphrase", pagePassphrase)
	c.Click("Unlock", "Today")
	c.comesTo("it can sign your second file")
}

// joinAcrossRestarts adds a second business to a computer, and quits at each step.
func joinAcrossRestarts(c *clickedComputer, office *desktop) {
	c.Click("Change business")
	sheet := c.makesKey(office.invites("North Gems"))
	c.Click("Continue")
	c.Shows("then check the box")
	c.quit()
	c.doubleClick()
	c.Shows("Choose a business", "Corner Shop")
	c.Click("north-gems")
	c.Shows(strings.Fields(strings.Split(sheet, "Recovery key ")[1])[0])
	words := c.printsSheet()
	c.quit()
	c.doubleClick()
	c.Click("North Gems")
	c.comesTo(words)
	office.admitsByWords("North Gems", words)
	c.comesTo("Next step")
	c.Click("Stock")
	c.Hides("Corner Shop", "C-1")

	c.Click("Change business", "Corner Shop")
	c.Shows("Corner Shop", "Origin of my stock")
	if status, _ := pageGet(c.address); status != 404 {
		c.t.Errorf("a tab of the other business gets status %d", status)
	}
	if !c.doubleClick() {
		c.t.Error("a second page was started")
	}
	c.Shows("Corner Shop", "Origin of my stock")
}

func TestLauncherKeepsAnErrorOnTheScreen(t *testing.T) {
	t.Parallel()
	newDesktop(t).start("custody open --launch --no-browser --lan=nonsense").ends(1, "expected an address", "Press Enter to close this window: => ")
}
