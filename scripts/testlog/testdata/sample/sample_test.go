// Package sample has a test of each kind that testlog must tell apart. The variable SAMPLE says how they end.
package sample

import (
	"os"
	"testing"
)

func needLong(t *testing.T) {
	if os.Getenv("SAMPLE") != "long" {
		t.Skip("a long test")
	}
}

func TestLong(t *testing.T) { needLong(t) }

func TestLongerName(t *testing.T) {
	t.Log("the cause")
	switch os.Getenv("SAMPLE") {
	case "fail":
		t.Fail()
	case "exit":
		os.Exit(3)
	}
}

func TestTable(t *testing.T) {
	t.Run("quick", func(*testing.T) {})
	t.Run("long (a|b)/[c", needLong)
}

func TestNever(t *testing.T) { t.Skip("needs a moon") }
