// Package config reads and validates a node's configuration file and its readers file.
package config
