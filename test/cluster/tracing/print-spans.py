"""Receives spans over OTLP at HOST:PORT, and prints each as a line of JSON."""
import json
import runpy
import sys


def values(attributes):
    return {pair.key: getattr(pair.value, pair.value.WhichOneof("value")) for pair in attributes}


def receive(request):
    for source in request.resource_spans:
        for span in (span for scope in source.scope_spans for span in scope.spans):
            print(json.dumps({
                "daemon": values(source.resource.attributes)["service.name"],
                "name": span.name,
                "traceId": span.trace_id.hex(),
                "spanId": span.span_id.hex(),
                "parentId": span.parent_span_id.hex(),
                "startMs": span.start_time_unix_nano / 1e6,
                "endMs": span.end_time_unix_nano / 1e6,
                "attributes": values(span.attributes),
            }), flush=True)


server = runpy.run_path("docs/tracing/print-traces.py")["serve"](sys.argv[1], receive)
print("listening", flush=True)
server.wait_for_termination()
