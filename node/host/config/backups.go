package config

import (
	"path/filepath"
	"strings"
	"time"
)

// Backups has a node back itself up.
type Backups struct {
	// Dir gets a folder for each backup. It should be on another disk than DataDir. If it is empty, the node makes no
	// backups. A node's file without the key means a folder beside DataDir.
	Dir   string        `yaml:"dir"`
	Every time.Duration `yaml:"every"`
	// Keep is how many of the newest backups stay. So does the last one of each of KeepDays days.
	Keep     int `yaml:"keep"`
	KeepDays int `yaml:"keep_days"`
}

func defaultBackups() Backups {
	return Backups{Every: 24 * time.Hour, Keep: 3, KeepDays: 7}
}

// backupsBeside returns the default folder for backups. Its name contains that of the data folder, so it is no other
// program's folder, wherever the data is.
func backupsBeside(dataDir string) string {
	if base := filepath.Base(dataDir); base == "." || base == ".." {
		dataDir, _ = filepath.Abs(dataDir)
	}
	return filepath.Clean(dataDir) + "-backups"
}

func (c Config) checkBackups(require func(bool, string, string, ...any)) {
	b := c.Backups
	between(require, "backups.every", b.Every, time.Second, 31*24*time.Hour)
	between(require, "backups.keep", b.Keep, 1, 1000)
	between(require, "backups.keep_days", b.KeepDays, 0, 3660)
	if b.Dir != "" {
		data, _ := filepath.Abs(c.DataDir)
		dir, _ := filepath.Abs(b.Dir)
		const separator = string(filepath.Separator)
		require(!strings.HasPrefix(dir+separator, data+separator), "backups.dir", "is inside data_dir, and would be lost with it")
		require(c.Follow == "", "backups.dir", "a read-only follower needs no backups; remove this line")
	}
}
