package logqueue

import (
	"io"
	"log"
	"os"
	"os/signal"
	"syscall"

	"google.golang.org/grpc/grpclog"
)

// gRPC writes its errors straight to standard error, and takes another logger only before its first use.
// A developer who asks gRPC for more keeps its own logger.
func init() {
	if os.Getenv("GRPC_GO_LOG_SEVERITY_LEVEL") == "" {
		grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, standardLog{}))
	}
}

// standardLog writes to wherever package log writes at that moment.
type standardLog struct{}

func (standardLog) Write(line []byte) (int, error) { return log.Writer().Write(line) }

// Detach makes the queue the log of the whole process: the libraries write to it, and the process ignores the signals
// of a closed terminal and a closed pipe. It is only for commands that serve until they are stopped.
func (q *Queue) Detach() {
	signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE)
	log.SetOutput(q)
}
