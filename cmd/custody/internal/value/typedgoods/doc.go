// Package typedgoods reads, checks and writes goods as people type them, such as "gold 18k 4g origin=PE".
package typedgoods
