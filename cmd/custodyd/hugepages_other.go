//go:build !linux

package main

func preferHugePages(func(string) string) bool { return false }
