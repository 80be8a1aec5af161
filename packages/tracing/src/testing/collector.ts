import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { GrpcServer } from '@wherry/grpc';
import { traceService } from '../otlp.ts';

export { traceService };

export interface CollectedSpan {
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  /** Empty for the root of a trace. */
  readonly parentId: string;
  readonly linkIds: readonly string[];
  /** With the attributes of the resource. */
  readonly attributes: Readonly<Record<string, string | number | undefined>>;
}

export interface Listener extends Disposable {
  readonly endpoint: string;
}

/** Starts an OTLP collector on a free port. It uses Wherry's own messages; test/cluster/tracing has an independent one. */
export async function startCollector(): Promise<Listener & { readonly spans: CollectedSpan[] }> {
  const spans: CollectedSpan[] = [];
  const hex = (id: Buffer): string => Buffer.from(id).toString('hex');
  const server = new GrpcServer().add(traceService, {
    Export({ resourceSpans }) {
      for (const { resource, scopeSpans } of resourceSpans) {
        for (const span of scopeSpans.flatMap((scope) => scope.spans)) {
          const pairs = [...(resource?.attributes ?? []), ...span.attributes];
          spans.push({
            name: span.name,
            traceId: hex(span.traceId),
            spanId: hex(span.spanId),
            parentId: hex(span.parentSpanId),
            linkIds: span.links.map(({ spanId }) => hex(spanId)),
            attributes: Object.fromEntries(pairs.map(({ key, value }) => [key, value?.stringValue || value?.intValue])),
          });
        }
      }
      return {};
    },
  });
  return { ...(await listen((socket) => server.accept(socket))), spans };
}

/** Accepts TCP connections on a free port. */
export async function listen(accept: (socket: Socket) => void): Promise<Listener> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => socket.destroy()));
    accept(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
