import { Resolver } from 'node:dns';
import https from 'node:https';
import { createConnection, createServer, type LookupFunction, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** Port that the load balancer listens on, with the backends for its connections. */
export interface LoadBalancerPool {
  /** Address to listen on; all addresses by default. */
  host?: string | undefined;
  port: number;
  backends: readonly { host: string; port: number }[];
  /** Path of the health check over HTTPS. Without a path, the backend only has to accept a TCP connection. */
  path?: string | undefined;
}

interface Backend {
  host: string;
  port: number;
  /** Number of consecutive failed checks and connections. */
  failures: number;
  open: Set<Socket>;
}

const checkEveryMs = 1_000;
const checkTimeoutMs = 3_000;
/** Number of consecutive failures after which a backend is unhealthy. A single one can happen on a busy machine. */
const maxFailures = 3;
const connectTimeoutMs = 2_000;
const maxConnections = 4_096;

const resolver = new Resolver({ timeout: 1_000, tries: 1 });
/**
 * Resolves host names without `dns.lookup`, whose slow queries could occupy all four threads of the Node.js thread
 * pool.
 */
const lookup: LookupFunction = (host, { all }, callback) => {
  resolver.resolve4(host, (error, addresses) => {
    const found = (addresses ?? []).map((address) => ({ address, family: 4 }));
    if (all) callback(error, found);
    else callback(error, found[0]?.address ?? '', 4);
  });
};

/** Parses a pool such as `6443=a:6443,b:6443/readyz`. Throws an error if the format is invalid. */
export function parseLoadBalancerPool(text: string): LoadBalancerPool {
  const [, port, list, path] = /^(\d+)=([^/]+)(\/.*)?$/.exec(text) ?? [];
  const backends = (list ?? '').split(',').map((backend) => {
    const [, host, number] = /^([^:]+):(\d+)$/.exec(backend) ?? [];
    if (host === undefined) throw new Error(`expected PORT=HOST:PORT,...[/path], not ${text}`);
    return { host, port: Number(number) };
  });
  return { port: Number(port), backends, path };
}

/** Runs a TCP load balancer. It closes the connections of an unhealthy backend, so that clients reconnect. */
export async function runLoadBalancer(pools: readonly LoadBalancerPool[], signal: AbortSignal): Promise<void> {
  await Promise.all(pools.map((pool) => serveLoadBalancerPool(pool, signal)));
}

/** Serves one port until `signal` is aborted. `listening` receives the port number. */
export async function serveLoadBalancerPool(
  pool: LoadBalancerPool,
  signal: AbortSignal,
  listening: (port: number) => void = () => {},
): Promise<void> {
  const backends: Backend[] = pool.backends.map((backend) => ({ ...backend, failures: maxFailures, open: new Set() }));
  const server = createServer({ allowHalfOpen: true, noDelay: true, keepAlive: true }, (client) => {
    void serveClient(client, backends);
  });
  server.maxConnections = maxConnections;
  // All backends are checked first, so that the first connections are distributed evenly.
  await Promise.all(backends.map((backend) => checkBackend(backend, pool.path)));
  await listenOn(server, pool);
  const address = server.address();
  listening(typeof address === 'object' && address !== null ? address.port : pool.port);
  await Promise.all(backends.map((backend) => watchBackend(backend, pool.path, signal)));
  server.close();
  for (const { open } of backends) for (const socket of open) socket.destroy();
}

async function watchBackend(backend: Backend, path: string | undefined, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    // The sleep rejects when the signal aborts, which ends the loop.
    await sleep(checkEveryMs, undefined, { signal }).catch(() => undefined);
    await checkBackend(backend, path);
    if (backend.failures >= maxFailures) for (const socket of backend.open) socket.destroy();
  }
}

async function checkBackend(backend: Backend, path: string | undefined): Promise<void> {
  recordCheck(backend, await (path === undefined ? canConnect(backend) : passesHealthCheck(backend, path)));
}

function recordCheck(backend: Backend, well: boolean): void {
  const before = backend.failures;
  backend.failures = well ? 0 : before + 1;
  if (well ? before < maxFailures : backend.failures !== maxFailures) return;
  process.stdout.write(`${backend.host}:${backend.port} is ${well ? 'healthy' : 'not healthy'}\n`);
}

/** Connects a client to the healthy backend with the fewest connections. Unhealthy ones are tried last. */
async function serveClient(client: Socket, backends: readonly Backend[]): Promise<void> {
  client.on('error', () => client.destroy());
  for (const backend of backends.toSorted((a, b) => a.failures - b.failures || a.open.size - b.open.size)) {
    const upstream = await connectTo(backend);
    if (client.destroyed) return void upstream?.destroy();
    if (upstream !== undefined) return connectStreams(client, upstream, backend);
    recordCheck(backend, false);
  }
  client.destroy();
}

function connectStreams(client: Socket, upstream: Socket, { open }: Backend): void {
  open.add(upstream);
  const end = (): void => {
    open.delete(upstream);
    client.destroy();
    upstream.destroy();
  };
  upstream.on('close', end).on('error', end);
  client.on('close', end);
  client.pipe(upstream);
  upstream.pipe(client);
}

function connectTo({ host, port }: Backend): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = createConnection({ host, port, lookup, allowHalfOpen: true, noDelay: true, keepAlive: true });
    const finish = (): void => {
      socket.destroy();
      resolve(undefined);
    };
    socket.setTimeout(connectTimeoutMs, finish);
    socket.once('error', finish);
    socket.once('connect', () => {
      socket.setTimeout(0);
      socket.off('error', finish);
      resolve(socket);
    });
  });
}

async function canConnect(backend: Backend): Promise<boolean> {
  const socket = await connectTo(backend);
  socket?.destroy();
  return socket !== undefined;
}

/**
 * Whether a health check returns status 200. The certificate is not verified, because the request contains no secret.
 */
export function passesHealthCheck({ host, port }: Pick<Backend, 'host' | 'port'>, path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { host, port, path, lookup, rejectUnauthorized: false, agent: false as const };
    const request = https.get(
      { ...options, headers: { 'user-agent': 'wherry' }, timeout: checkTimeoutMs },
      (response) => {
        response.resume();
        resolve(response.statusCode === 200);
      },
    );
    request.on('timeout', () => request.destroy(new Error('timeout')));
    request.on('error', () => resolve(false));
  });
}

function listenOn(server: Server, { host, port }: LoadBalancerPool): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ host, port }, () => resolve());
  });
}
