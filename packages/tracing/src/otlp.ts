import type { SpanAttributes } from '@wherry/basics';
import {
  bytes,
  enumeration,
  field,
  fixed64,
  int64,
  message,
  repeated,
  string,
  type Input,
  type Service,
} from '@wherry/grpc';
import type { FinishedSpan } from './span.ts';
import type { SpanContext } from './trace-context.ts';

// The fields of OTLP that Wherry uses. test/cluster/tracing compares them with the published .proto files.

const anyValue = message('AnyValue', { stringValue: field(1, string), intValue: field(3, int64) });
const keyValue = message('KeyValue', { key: field(1, string), value: field(2, anyValue) });
const spanKind = enumeration('SpanKind', [
  'SPAN_KIND_UNSPECIFIED',
  'SPAN_KIND_INTERNAL',
  'SPAN_KIND_SERVER',
  'SPAN_KIND_CLIENT',
]);
const statusCode = enumeration('StatusCode', ['STATUS_CODE_UNSET', 'STATUS_CODE_OK', 'STATUS_CODE_ERROR']);
const span = message('Span', {
  traceId: field(1, bytes),
  spanId: field(2, bytes),
  traceState: field(3, string),
  parentSpanId: field(4, bytes),
  name: field(5, string),
  kind: field(6, spanKind),
  startTimeUnixNano: field(7, fixed64),
  endTimeUnixNano: field(8, fixed64),
  attributes: repeated(9, keyValue),
  links: repeated(13, message('Link', { traceId: field(1, bytes), spanId: field(2, bytes) })),
  status: field(15, message('Status', { code: field(3, statusCode) })),
});
const scopeSpans = message('ScopeSpans', {
  scope: field(1, message('InstrumentationScope', { name: field(1, string) })),
  spans: repeated(2, span),
});
const resourceSpans = message('ResourceSpans', {
  resource: field(1, message('Resource', { attributes: repeated(1, keyValue) })),
  scopeSpans: repeated(2, scopeSpans),
});
const request = message('ExportTraceServiceRequest', { resourceSpans: repeated(1, resourceSpans) });
const partialSuccess = message('ExportTracePartialSuccess', {
  rejectedSpans: field(1, int64),
});
const response = message('ExportTraceServiceResponse', { partialSuccess: field(1, partialSuccess) });

export const traceService: Service<{ Export: { request: typeof request; response: typeof response } }> = {
  name: 'opentelemetry.proto.collector.trace.v1.TraceService',
  methods: { Export: { request, response } },
};

/** @param resource the attributes of the process, such as service.name */
export function exportRequest(resource: SpanAttributes, spans: readonly FinishedSpan[]): Input<typeof request> {
  const scoped = { scope: { name: 'wherry' }, spans: spans.map(toMessage) };
  return { resourceSpans: [{ resource: { attributes: toKeyValues(resource) }, scopeSpans: [scoped] }] };
}

function toMessage({ context, parent, errorType, ...rest }: FinishedSpan): Input<typeof span> {
  return {
    ...toIds(context),
    traceState: context.state.join(','),
    parentSpanId: parent && toIds(parent).spanId,
    name: rest.name,
    kind: `SPAN_KIND_${rest.kind}`,
    startTimeUnixNano: rest.startMs * 1e6,
    endTimeUnixNano: Math.max(rest.startMs, rest.endMs) * 1e6,
    attributes: toKeyValues({ ...rest.attributes, 'error.type': errorType }),
    links: rest.links.map(toIds),
    status: errorType === undefined ? undefined : { code: 'STATUS_CODE_ERROR' },
  };
}

function toIds({ traceId, spanId }: SpanContext): { traceId: Buffer; spanId: Buffer } {
  return { traceId: Buffer.from(traceId, 'hex'), spanId: Buffer.from(spanId, 'hex') };
}

function toKeyValues(attributes: SpanAttributes): Input<typeof keyValue>[] {
  return Object.entries(attributes).flatMap(([key, value]) => {
    if (value === undefined || value === '') return [];
    // A collector rejects a whole batch for one string that is not valid UTF-8.
    return { key, value: typeof value === 'number' ? { intValue: value } : { stringValue: value.toWellFormed() } };
  });
}
