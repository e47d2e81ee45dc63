package bench

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// anonymousMemory is the resident memory of a process that no file backs; 0 when it
// has ended.
func anonymousMemory(pid int) uint64 {
	return procBytes(fmt.Sprintf("/proc/%d/status", pid), "RssAnon")
}

// hardware names the processor and the memory.
func hardware() string {
	model := cmp.Or(procField("/proc/cpuinfo", "model name"), runtime.GOARCH)
	if mhz, err := strconv.ParseFloat(procField("/proc/cpuinfo", "cpu MHz"), 64); err == nil && !strings.Contains(model, "GHz") {
		model += fmt.Sprintf(" at %.1f GHz", mhz/1000)
	}
	switch features := strings.Fields(cmp.Or(procField("/proc/cpuinfo", "flags"), procField("/proc/cpuinfo", "Features"))); {
	case slices.Contains(features, "sha_ni") || slices.Contains(features, "sha2"):
		model += " with SHA instructions"
	case len(features) > 0:
		model += " without SHA instructions"
	}
	return fmt.Sprintf("%s, %d GiB of memory, Linux", model, procBytes("/proc/meminfo", "MemTotal")>>30)
}

// procField returns the first value of a field in a file of /proc, or "".
func procField(path, field string) string {
	file, _ := os.ReadFile(path)
	for line := range strings.Lines(string(file)) {
		if name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == field {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

func procBytes(path, field string) uint64 {
	kib, _ := strconv.ParseUint(strings.TrimSuffix(procField(path, field), " kB"), 10, 64)
	return kib << 10
}

// ticksPerSecond is USER_HZ, which is 100 wherever Go runs on Linux.
const ticksPerSecond = 100

// cpuTime is what processes have used in user and kernel mode.
func cpuTime(pids []int) (sum time.Duration) {
	for _, pid := range pids {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err != nil {
			continue
		}
		// The name, in brackets, may hold anything; utime and stime are the 12th and
		// 13th field after it.
		fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
		for _, at := range []int{11, 12} {
			if at < len(fields) {
				ticks, _ := strconv.ParseInt(string(fields[at]), 10, 64)
				sum += time.Duration(ticks) * time.Second / ticksPerSecond
			}
		}
	}
	return sum
}

// diskFree is what is left for this user on the disk of a folder.
func diskFree(dir string) (free uint64, known bool) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err != nil {
		return 0, false
	}
	return s.Bavail * uint64(s.Bsize), true
}
