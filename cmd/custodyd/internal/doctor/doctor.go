// Package doctor examines a node's files, its machine and its lines to the other nodes. It
// works whether the node runs or not, and writes nothing but one temporary file.
package doctor

import (
	"context"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

// Level says how bad a finding is.
type Level string

// With a warning the node works. A problem keeps it, or a part of it, from working.
const (
	OK      Level = "ok"
	Warning Level = "warning"
	Problem Level = "problem"
)

// Finding is the result of one check. Unless it is OK, its text says what to do.
type Finding struct {
	Check string `json:"check"`
	Level Level  `json:"level"`
	Text  string `json:"text"`
}

type examination struct {
	config      config.Config
	setup       offline.Setup
	timeout     time.Duration
	running     bool
	isStopped   bool // its peers have shown that it is forked, or an old copy
	cannotStart bool // a start would refuse the data folder
	isHindered  bool
	findings    []Finding
}

// Examine runs every check on the node of a configuration file. timeout bounds each
// question to a node.
func Examine(ctx context.Context, configPath string, timeout time.Duration) []Finding {
	config, err := config.Load(configPath)
	if err != nil {
		return []Finding{{"config", Problem, err.Error() + "; deploy/tuned.yaml explains every key"}}
	}
	e := &examination{config: config, timeout: timeout}
	e.checkReads()
	e.checkWaitSetting()
	sync := e.checkDisk()
	if e.setup, err = offline.Inspect(config); err != nil {
		e.add("certificate", Problem, "%v", err)
		return e.findings
	}
	e.checkFolder(ctx)
	e.checkCertificates()
	e.checkPorts(ctx)
	lines := e.measureLines(ctx)
	e.checkLines(lines)
	e.checkClock(lines)
	if config.Follow == "" {
		e.checkPolicy(ctx, lines)
		e.checkRules(lines)
		e.checkRecoverySheet()
		e.checkTimeouts(lines, sync)
		e.checkBackups()
		e.checkEmail(ctx)
	}
	e.checkSite(ctx)
	return e.findings
}

func (e *examination) add(check string, level Level, format string, args ...any) {
	e.findings = append(e.findings, Finding{check, level, fmt.Sprintf(format, args...)})
}

// rounded keeps as many digits as a measurement deserves.
func rounded(d time.Duration) time.Duration {
	if d.Abs() < 10*time.Millisecond {
		return d.Round(10 * time.Microsecond)
	}
	return d.Round(time.Millisecond)
}

func (e *examination) checkWaitSetting() {
	if !e.config.WaitForAllPeers {
		e.add("config", Warning, "%s", config.WaitSettingAdvice)
	}
}
