package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

// doomedReceipt records a stone that no survivor will have, and mails its receipt.
func (l *life) doomedReceipt(file string) (event string) {
	event = l.expect(l.ravi, 0, "custody register --carat 0.31 --nature natural --acquired produced --wait final -o json", `"event": "(\w+)"`)
	l.do(l.ravi, "custody receipt "+event+" --proof "+file)
	l.expect(l.ravi, 0, "custody list", "0.31")
	l.values["RECEIPT"] = file
	return event
}

func (l *life) loseMost() {
	survivor, lost := l.members[0], slices.Clone(l.members[1:])
	l.step("One node falls behind", func() { l.systemctl(survivor, "stop") })
	l.tell("The auditor exports, one more stone becomes final, and the other two nodes are destroyed.")
	l.do(l.auditor, "custody export disk/export --key auditor.key")
	event := l.doomedReceipt("mail/first.tlog-proof")
	for i, h := range lost {
		l.values[fmt.Sprint("PART_", i+1)] = "mail/" + l.successor(h, "3").node + ".part"
	}
	for _, h := range lost {
		h.signal(os.Kill)
		h.wait()
		l.do(h.machine, "rm -r data identity")
	}
	printed := l.follow("Recover", cast{"one": {survivor}, "new": l.members[1:], "most": l.members[:2], "all": l.members})
	l.find(printed, `exports and backups [1-9]`)
	l.seesNewBeginning("After the loss of two nodes of three", printed, event)
	l.expect(survivor.machine, 0, "custody gov show", "began anew")
}

func (l *life) rollBackAll() {
	l.tell("All three nodes are put back to old copies of their data.")
	each := func(line string) {
		for _, h := range l.members {
			l.systemctl(h, "stop")
			l.do(h.machine, line)
		}
	}
	each("cp -a data data.old")
	for i, h := range l.members {
		l.values[fmt.Sprint("NODE_", i+1)] = h.node
		l.systemctl(h, "start")
	}
	l.settle()
	event := l.doomedReceipt("mail/second.tlog-proof")
	each("sh -c 'rm -r data && mv data.old data'")
	printed := l.follow("All nodes from old copies", cast{"one": l.members[:1], "most": l.members[:2], "all": l.members})
	l.seesNewBeginning("After all nodes went back to old copies", printed, event)
}

// seesNewBeginning demands that signers, the auditor and the holder of a lost receipt are told.
func (l *life) seesNewBeginning(what, printed, event string) {
	l.find(printed, `(?s)MISSING: 1 final.*LOST: entries`)
	l.settle()
	l.find(l.step(what, func() {}), `(?i)anew|recover`)
	l.expect(l.ravi, 0, "custody receipt "+event+" | cat", `(?i)anew|recover`)
	l.expect(l.ravi, 0, "custody inbox", "began anew")
	if strings.Contains(l.do(l.ravi, "custody list"), "0.31") {
		l.check(errors.New("the dealer's stock still shows the stone that was lost"))
	}
}
