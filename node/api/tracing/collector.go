package tracing

import (
	"bytes"
	"context"
	"fmt"
	"net/http"

	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// collector is the URL of an OTLP/HTTP receiver, as an otlptrace.Client. OpenTelemetry's own
// clients register gzip with gRPC for the whole process, and the client port must not
// decompress what strangers send.
type collector string

func (collector) Start(context.Context) error { return nil }
func (collector) Stop(context.Context) error  { return nil }

func (c collector) UploadTraces(ctx context.Context, spans []*otlp.ResourceSpans) error {
	body, err := proto.Marshal(&otlp.TracesData{ResourceSpans: spans}) // the bytes of an ExportTraceServiceRequest
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, string(c), bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/x-protobuf")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("the collector at tracing.endpoint answers %s", response.Status)
	}
	return nil
}
