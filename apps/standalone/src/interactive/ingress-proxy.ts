import type { Ingress, IngressServiceBackend } from '@wherry/api';
import { findIngressBackend, hostNameOf, type IngressMatch } from '@wherry/api/ingress-routing';
import { unservedClassOf } from '@wherry/api/simulated-ingress';
import { deadline, keyOf, pause, type Clock, type Informer } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { header, requestHttp, serveHttp, type HttpRequest, type HttpResponse, type Socket } from '@wherry/shell';
import { notSimulatedResponse } from '../network/entrances.ts';
import type { Arrival, SimulatedNetwork, Trace } from '../network/simulated-network.ts';

interface ProxyContext {
  readonly ingresses: Informer<Ingress>;
  readonly network: SimulatedNetwork;
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** A request with the fields of its trace. */
interface Exchange {
  readonly request: HttpRequest;
  readonly clientAddress: string;
  readonly trace: Omit<Trace, 'outcome'>;
  readonly signal: AbortSignal;
}

const maxRequests = 256;
const requestTimeoutMs = 60_000;
/** The default of ingress-nginx. */
const connectTimeoutMs = 5_000;
/** The controller removes these headers of a client, or writes them itself. */
const ownHeader = /^(connection|keep-alive|te|upgrade|expect|transfer-encoding|x-real-ip|x-forwarded-.*)$/i;

/** Passes HTTP requests to the pods that the rules of Ingresses select. */
export class IngressProxy {
  readonly #context: ProxyContext;
  readonly #open = new Set<Socket>();
  /** The number of requests for each version of a Service, so that its endpoints take turns. */
  readonly #turns = new WeakMap<object, number>();

  constructor(context: ProxyContext) {
    this.#context = context;
  }

  /** Answers the one request of a connection. */
  accept(socket: Socket, arrival: Arrival, clientAddress: string): void {
    if (this.#open.size >= maxRequests) return socket.close();
    this.#open.add(socket);
    const { signal, done } = deadline(this.#context.signal, requestTimeoutMs, () => new Error('the request timed out'));
    serveHttp(socket, (request) => this.#answer({ request, clientAddress, trace: arrival, signal }), signal)
      .catch((error: unknown) => this.#context.log.warn({ err: error }, 'request for an ingress not answered'))
      .finally(() => {
        this.#open.delete(socket);
        done();
      });
  }

  async #answer(received: Exchange): Promise<HttpResponse> {
    const { request } = received;
    const host = hostNameOf(header(request, 'host') ?? '');
    const [path = ''] = request.path.split('?', 1);
    const served = this.#context.ingresses.store.list().filter((one) => unservedClassOf(one) === undefined);
    const match = findIngressBackend(served, host, path);
    const ingress = { host, path, name: match && keyOf(match.ingress) };
    const exchange = { ...received, trace: { ...received.trace, ingress } };
    if (match === undefined) {
      return this.#refuse(exchange, 404, `no Ingress has a rule for the host ${host} and the path ${path}`);
    }
    if (/websocket|spdy/i.test(header(request, 'upgrade') ?? '')) {
      return this.#refuseUnsimulated(exchange, 'upgrades such as WebSocket through an Ingress');
    }
    const { service } = match.backend;
    if (service === undefined) return this.#refuseUnsimulated(exchange, 'resource backends');
    return this.#sendToService(exchange, match, service);
  }

  /** Like real controllers, this one uses the endpoints and not the cluster IP. So headless Services work too. */
  async #sendToService(
    received: Exchange,
    { ingress }: IngressMatch,
    { name, port: wanted }: IngressServiceBackend,
  ): Promise<HttpResponse> {
    const { services, slices } = this.#context.network.informers;
    const key = `${ingress.metadata.namespace}/${name}`;
    const service = services.store.get(key);
    if (service === undefined) return this.#refuse(received, 503, `the Service ${key} does not exist`);
    if (service.spec.type === 'ExternalName') {
      return this.#refuseUnsimulated(received, 'Services of the type ExternalName behind an Ingress');
    }
    const exchange: Exchange = { ...received, trace: { ...received.trace, service: key } };
    const port = service.spec.ports?.find(
      (one) => one.protocol === 'TCP' && (wanted?.name ? one.name === wanted.name : one.port === wanted?.number),
    );
    if (port === undefined) {
      return this.#refuse(exchange, 503, `the Service ${key} has no port ${wanted?.name || wanted?.number}`);
    }
    const ready = slices.store.byIndex('service', key).flatMap(({ addressType, endpoints, ports }) => {
      const number = ports?.find((one) => (one.name ?? '') === (port.name ?? ''))?.port;
      if (number === undefined || addressType !== service.spec.ipFamilies?.[0]) return [];
      return (endpoints ?? [])
        .filter(({ conditions }) => conditions?.ready !== false)
        .map(({ addresses: [address = ''] }) => ({ address, port: number }));
    });
    const turn = this.#turns.get(service) ?? 0;
    this.#turns.set(service, turn + 1);
    const endpoint = ready[turn % ready.length];
    if (endpoint === undefined) return this.#refuse(exchange, 503, `the Service ${key} has no ready endpoint`);
    return this.#sendToPod(exchange, endpoint.address, endpoint.port);
  }

  async #sendToPod(exchange: Exchange, address: string, port: number): Promise<HttpResponse> {
    const { network, clock } = this.#context;
    const { trace, signal } = exchange;
    const { connection, reason } = network.connectFromIngress(address, port, trace);
    if (connection === 'outside')
      return this.#refuseUnsimulated(exchange, `the address ${address} outside the cluster`);
    if (connection === 'unknown') return notSimulatedResponse('the program at this port');
    if (typeof connection === 'object') {
      const response = await requestHttp(connection, forwardedRequest(exchange), signal);
      return response ?? errorPage(502, `the pod at ${address} sent no valid HTTP response of at most 4 MiB`);
    }
    if (connection === 'refused') return errorPage(502, `the pod at ${address} refused the connection: ${reason}`);
    await pause(clock, connectTimeoutMs, signal);
    return errorPage(504, `the pod at ${address} did not answer: ${reason}`);
  }

  #refuse({ trace }: Exchange, status: number, reason: string): HttpResponse {
    const stoppedAt = trace.service === undefined ? 'ingress' : 'service';
    this.#context.network.trace({ ...trace, outcome: 'refused', stoppedAt, reason });
    return errorPage(status, reason);
  }

  #refuseUnsimulated({ trace }: Exchange, what: string): HttpResponse {
    const reason = `Wherry does not simulate ${what}`;
    this.#context.network.trace({ ...trace, outcome: 'refused', stoppedAt: 'ingress', reason });
    return notSimulatedResponse(what);
  }
}

function forwardedRequest({ request, clientAddress, trace }: Exchange): HttpRequest {
  const added = {
    'X-Forwarded-For': clientAddress,
    'X-Forwarded-Host': header(request, 'host') ?? '',
    'X-Forwarded-Port': String(trace.port),
    'X-Forwarded-Proto': 'http',
    'X-Real-IP': clientAddress,
    Connection: 'close',
  };
  const kept = request.headers.filter(([name]) => !ownHeader.test(name));
  return { ...request, headers: [...kept, ...Object.entries(added)] };
}

function errorPage(status: number, reason: string): HttpResponse {
  const headers = Object.entries({ 'Content-Type': 'text/plain', 'X-Content-Type-Options': 'nosniff' });
  return { status, headers, body: `${status} from the simulated ingress controller: ${reason}\n` };
}
