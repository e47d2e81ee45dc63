package auditor

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditalarm"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
)

const scrapeTimeout = 30 * time.Second

// AlarmOptions say when a watch raises alarms, and where it serves its metrics.
type AlarmOptions struct {
	Limits        auditalarm.Limits
	MetricsListen string // "" for no metrics
}

// AddFlags adds --max-age, --max-silence and --metrics-listen. The help of each flag begins with prefix.
func (o *AlarmOptions) AddFlags(cmd *cobra.Command, prefix string) {
	flags := cmd.Flags()
	flags.DurationVar(&o.Limits.CheckpointAge, "max-age", 5*time.Minute, prefix+"raise an alarm if a checkpoint is overdue for this `time`")
	flags.DurationVar(&o.Limits.Silence, "max-silence", time.Minute, prefix+"raise an alarm if a node cannot be read for this `time`")
	flags.StringVar(&o.MetricsListen, "metrics-listen", "", prefix+"serve Prometheus metrics at this `address`, such as 127.0.0.1:7423")
}

// Check refuses limits that are shorter than two rounds of the watch.
func (o AlarmOptions) Check() error {
	if least := 2 * watchEvery; o.Limits.CheckpointAge < least || o.Limits.Silence < least {
		return fmt.Errorf("--max-age and --max-silence must be at least %v", least)
	}
	return nil
}

// startAlarms prints alarms and serves metrics beside the audit, until stop is called.
func startAlarms(ctx context.Context, p Program, options AlarmOptions, record *journal.Writer, others []prometheus.Collector) (monitor *auditalarm.Monitor, stop func(), err error) {
	monitor = auditalarm.New(options.Limits, time.Now)
	server := &http.Server{Handler: monitor.Handler(others...), ReadTimeout: scrapeTimeout, WriteTimeout: scrapeTimeout}
	var running sync.WaitGroup
	if options.MetricsListen != "" {
		listener, err := net.Listen("tcp", options.MetricsListen)
		if err != nil {
			return nil, nil, fmt.Errorf("--metrics-listen: %w", err)
		}
		running.Go(func() { _ = server.Serve(listener) }) // if it ends early, Prometheus reports the auditor as gone
	}
	ctx, cancel := context.WithCancel(ctx)
	running.Go(func() { printAlarms(ctx, p.Err, monitor, record) })
	return monitor, func() {
		cancel()
		server.Close()
		running.Wait()
	}, nil
}

// printAlarms prints one line when an alarm is raised, and one when it clears. It also tells the journal every
// second which alarms are raised, which shows that the watch runs even while a round hangs.
func printAlarms(ctx context.Context, w io.Writer, monitor *auditalarm.Monitor, record *journal.Writer) {
	ticker := time.NewTicker(watchEvery)
	defer ticker.Stop()
	var printed []auditalarm.Alarm
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		raised := monitor.Alarms()
		record.Alarms(raised)
		for _, alarm := range raised {
			if !slices.Contains(printed, alarm) {
				fmt.Fprintf(w, "alarm: %s: %s\n", alarm.Kind, alarmText(alarm))
			}
		}
		for _, alarm := range printed {
			if !slices.Contains(raised, alarm) {
				fmt.Fprintf(w, "cleared: %s\n", alarm)
			}
		}
		printed = raised
	}
}

func alarmText(alarm auditalarm.Alarm) string {
	switch alarm.Kind {
	case auditalarm.Unreachable:
		return alarm.Source + " cannot be read; check your connection and access, and call its association"
	case auditalarm.Behind:
		return alarm.Source + " answers, but stays behind the verified ledger; call its association"
	case auditalarm.Unstable:
		return alarm.Source + " fails again and again, and may be in a crash loop; check your connection, and call its association"
	case auditalarm.EntriesLost:
		return "a recovery of the ledger has lost final entries; ask the associations what was lost, and whether the dealers know"
	case auditalarm.Backdated:
		return "the entry that is named above is backdated; ask the associations which node led at that time, and why"
	case auditalarm.WitnessMissing:
		return "the final checkpoints lack this witness's signature; ask the associations whether every node lists and reaches the witness"
	case auditalarm.WitnessBlocked:
		return "the witness cosigns nothing until you consent; the line \"witness: stopped\" above says how"
	case auditalarm.WitnessRefused:
		return "a node has asked the witness to cosign a second history; send the files that are named above to all associations"
	case auditalarm.CannotSave:
		return "the audit cannot save what it has verified; free some space, or repair the folder of the state file"
	}
	return "no new final checkpoint was verified in time; ask the associations whether a quorum of nodes runs"
}
