package follower

import (
	"context"
	"errors"
	"fmt"
	"io"

	"google.golang.org/grpc"
)

// relay streams exactly want statements from the follower's node. add takes each response, and returns the count so far.
func relay[Request, Response any](
	ctx context.Context, f *Follower,
	call func(context.Context, *Request, ...grpc.CallOption) (grpc.ServerStreamingClient[Response], error),
	request *Request, want int, add func(*Response) int,
) error {
	if err := f.Behind(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := call(ctx, request)
	got := 0
	for err == nil && got <= want {
		var response *Response
		if response, err = stream.Recv(); err == nil {
			got = add(response)
		}
	}
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return err
	case got != want:
		return fmt.Errorf("follower: the node returned %d signed statements, expected %d", got, want)
	}
	return nil
}
