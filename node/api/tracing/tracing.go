// Package tracing sends traces of client calls to an OpenTelemetry collector.
//
// A span has a method, times and a status code. It never has a party, an item, an address
// or the text of an error: collectors are read by more people than the ledger is.
package tracing

import (
	"context"
	"net/url"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

const service = "custodyd"

// Tracer makes the spans of one node. A nil Tracer makes none. Spans are sent in the
// background, and dropped while the collector is slow or down.
type Tracer struct {
	provider *sdk.TracerProvider
	tracer   trace.Tracer
}

// New sends a fraction of all calls to a collector's OTLP/HTTP address.
func New(endpoint string, fraction float64, node, version string) (*Tracer, error) {
	address, err := url.Parse(endpoint)
	if err != nil {
		return nil, err
	}
	if strings.Trim(address.Path, "/") == "" {
		address.Path = "/v1/traces"
	}
	exporter, err := otlptrace.New(context.Background(), collector(address.String()))
	if err != nil {
		return nil, err
	}
	provider := sdk.NewTracerProvider(
		sdk.WithBatcher(exporter),
		sdk.WithSampler(sdk.TraceIDRatioBased(fraction)),
		sdk.WithResource(resource.NewSchemaless(
			attribute.String("service.name", service),
			attribute.String("service.instance.id", node),
			attribute.String("service.version", version),
		)),
	)
	return &Tracer{provider, provider.Tracer(service)}, nil
}

// Call begins the span of a gRPC call, within its caller's trace if it sent a W3C traceparent.
func (t *Tracer) Call(ctx context.Context, fullMethod string) (_ context.Context, end func(error)) {
	if t == nil {
		return ctx, func(error) {}
	}
	if parent := metadata.ValueFromIncomingContext(ctx, "traceparent"); len(parent) > 0 {
		ctx = propagation.TraceContext{}.Extract(ctx, propagation.MapCarrier{"traceparent": parent[0]})
	}
	ctx, span := t.tracer.Start(ctx, strings.TrimPrefix(fullMethod, "/"), trace.WithSpanKind(trace.SpanKindServer))
	return ctx, func(err error) {
		code := status.Code(err)
		span.SetAttributes(attribute.String("rpc.system", "grpc"), attribute.Int("rpc.grpc.status_code", int(code)))
		if err != nil {
			span.SetStatus(codes.Error, code.String())
		}
		span.End()
	}
}

// Step begins the span of one step of a call, if that call is traced.
func Step(ctx context.Context, name string) (end func()) {
	call := trace.SpanFromContext(ctx)
	if !call.IsRecording() {
		return func() {}
	}
	_, span := call.TracerProvider().Tracer(service).Start(ctx, name)
	return func() { span.End() }
}

// Close sends what is left, until ctx ends.
func (t *Tracer) Close(ctx context.Context) {
	if t != nil {
		_ = t.provider.Shutdown(ctx) // lost traces are no reason to fail
	}
}
