package main

import (
	"os"
	"regexp"
	"strconv"
	"testing"

	"golang.org/x/sys/unix"
)

func noSettings(string) string { return "" }

func TestHugePagesHeedTheOperator(t *testing.T) {
	for name, value := range map[string]string{"GOMEMLIMIT": "64MiB", "GODEBUG": "gctrace=1,disablethp=1"} {
		if preferHugePages(func(asked string) string { return map[string]string{name: value}[asked] }) {
			t.Errorf("huge pages were asked for in spite of %s=%s", name, value)
		}
	}
}

// A node with little memory must start as it would without huge pages.
func TestHugePagesNeedRoom(t *testing.T) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Skipf("this system does not tell a program's size: %v", err)
	}
	kibibytes, _ := strconv.ParseUint(string(regexp.MustCompile(`VmData:\s*(\d+)`).FindSubmatch(status)[1]), 10, 64)
	var before unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_DATA, &before); err != nil {
		t.Fatal(err)
	}
	if err := unix.Setrlimit(unix.RLIMIT_DATA, &unix.Rlimit{Cur: kibibytes<<10 + memorySoftMax/2, Max: before.Max}); err != nil {
		t.Skipf("this system sets no limit of memory: %v", err)
	}
	asked := preferHugePages(noSettings)
	if err := unix.Setrlimit(unix.RLIMIT_DATA, &before); err != nil {
		t.Fatal(err)
	}
	if asked {
		t.Error("more memory was asked for than the system gives")
	}
}

func TestHeapIsMarkedForHugePages(t *testing.T) {
	if !preferHugePages(noSettings) {
		t.Skip("this system has no huge pages or too little memory")
	}
	maps, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Skipf("this system does not tell a program's memory: %v", err)
	}
	marked := 0
	for _, m := range regexp.MustCompile(`(?ms)^Size:\s*(\d+).*?^VmFlags:(.*?)$`).FindAllSubmatch(maps, -1) {
		if kibibytes, _ := strconv.Atoi(string(m[1])); regexp.MustCompile(`\bhg\b`).Match(m[2]) {
			marked += kibibytes << 10
		}
	}
	if marked < memorySoftMax {
		t.Errorf("%d bytes stay marked, expected %d", marked, memorySoftMax)
	}
}
