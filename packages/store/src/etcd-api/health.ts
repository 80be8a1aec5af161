import { waitForAbort } from '@wherry/basics';
import { enumeration, message, defineService, singular, text } from '../etcd-proto/index.ts';
import { StorageError } from '../interface/storage.ts';
import { Code, type HttpResponse, type Route, RpcError, streamingRoute, unaryRoute } from './grpc/index.ts';
import { type ApiContext, clusterVersion, etcdVersion } from './api-context.ts';

const request = message('HealthCheckRequest', { service: singular(1, text) });
const response = message('HealthCheckResponse', { status: singular(1, enumeration) });
const ServingStatus = { serving: 1, notServing: 2 } as const;

const healthMethod = defineService('grpc.health.v1.Health');

/**
 * Serves the health service of gRPC (grpc.health.v1). It reports the health of the whole server, whose service name is
 * empty.
 */
export function healthRoutes({ store }: ApiContext): Route[] {
  const status = (name: string) => {
    if (name !== '') throw new RpcError(Code.notFound, 'unknown service');
    return { status: store.status().leader === 0 ? ServingStatus.notServing : ServingStatus.serving };
  };
  return [
    unaryRoute(healthMethod('Check', request, response), (asked) => status(asked.service)),
    streamingRoute(healthMethod('Watch', request, response, 'serverStream'), async (stream) => {
      for await (const asked of stream.requests) {
        let last = status(asked.service);
        stream.send(last);
        const timer = setInterval(() => {
          const now = status(asked.service);
          if (now.status !== last.status) stream.send(now);
          last = now;
        }, 1000);
        await waitForAbort(stream.signal);
        clearInterval(timer);
      }
    }),
  ];
}

/** Serves GET /health and GET /version, which etcd offers on the same port. */
export async function serveHealthAndVersion(context: ApiContext, path: string): Promise<HttpResponse | undefined> {
  const { pathname, searchParams } = new URL(path, 'http://etcd');
  if (pathname === '/version') {
    return { status: 200, body: JSON.stringify({ etcdserver: etcdVersion, etcdcluster: clusterVersion }) };
  }
  if (pathname !== '/health') return undefined;
  const reason = await unhealthyReason(context, searchParams.get('serializable') === 'true');
  const body = JSON.stringify({ health: String(reason === ''), reason });
  return { status: reason === '' ? 200 : 503, body };
}

async function unhealthyReason({ store }: ApiContext, serializable: boolean): Promise<string> {
  const alarm = store.alarms()[0];
  if (alarm !== undefined) return alarm.type === 'noSpace' ? 'ALARM NOSPACE' : 'ALARM CORRUPT';
  if (serializable) return '';
  if (store.status().leader === 0) return 'RAFT NO LEADER';
  try {
    await store.linearize();
    return '';
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return `QGET ERROR:${error.message}`;
  }
}
