import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { ContainerStatus, Pod } from '@wherry/api';
import { keepAliveMs, secureTls, type HealthResponse } from '@wherry/daemon';
import { flushImageStore } from '@wherry/host/image-damage';
import { remoteCommandProtocols } from '@wherry/streaming';
import { listNodeImages } from '../images/node-images.ts';
import { newestInstance, type ObservedContainer } from '../pod/state/observed-pod.ts';
import { allContainers, isHostNetwork } from '../pod/state/pod-properties.ts';
import type { PodWorker } from '../worker/pod-worker.ts';
import { HttpError } from './http-error.ts';
import { KubeletAuth } from './kubelet-auth.ts';
import { parseLogOptions } from './logs.ts';
import { MonitoringEndpoints, type MonitoringOptions } from './monitoring.ts';
import { NodeLogs } from './node-logs.ts';
import { refuseUpgrade, serveCommand, servePortForward, type StreamRequest } from './pod-streams.ts';
import type { ForwardedPod } from './port-forward.ts';
import { createChannelSession } from './remote-session.ts';
import { runningPods } from './running-pods.ts';
import { serveSession } from './session-status.ts';
import { Upgrader } from './upgrade.ts';
import { serveVolumeTask } from './volume-tasks.ts';

export interface KubeletServerOptions extends MonitoringOptions {
  readonly host: string;
  readonly port: number;
  /** Serving certificate in PEM format. */
  readonly cert: string;
  /** Private key of the serving certificate in PEM format. */
  readonly key: string;
  /** CA bundle for verifying client certificates (PEM); undefined if they are not accepted. */
  readonly clientCa: string | undefined;
}

const debuggingPaths = ['/configz', '/healthz', '/metrics', '/pods', '/stats'];
const readOnlyPaths = /^\/(containerLogs|pods|runningpods)(\/|$)/;
const containerVerbs = new Set(['containerLogs', 'exec', 'attach']);
/** Maximum size of the URL and the headers of a request, as in upstream. The command of exec is in the URL. */
const maxHeaderSize = 1 << 20;
const nodeLogsDir = '/var/log';

/** The kubelet's HTTPS API: logs, exec, attach and port-forward for the apiserver, and metrics. */
export class KubeletServer {
  readonly #options: KubeletServerOptions;
  readonly #server: Server;
  readonly #upgrader = new Upgrader();
  readonly #auth: KubeletAuth;
  readonly #monitoring: MonitoringEndpoints;
  readonly #nodeLogs: NodeLogs;
  readonly #upgraded = new Set<Duplex>();
  #certificate: string;

  constructor(options: KubeletServerOptions) {
    this.#options = options;
    this.#auth = new KubeletAuth(options.parts, options.clientCa !== undefined);
    this.#monitoring = new MonitoringEndpoints(options);
    this.#nodeLogs = new NodeLogs(
      { dir: nodeLogsDir, containerLogs: () => this.#containerLogs() },
      options.configuration,
    );
    this.#certificate = options.cert;
    // Client certificates are verified after the TLS handshake, so that the client receives an error message.
    const tls = { ...this.#tlsSettings(options), requestCert: true, rejectUnauthorized: false };
    this.#server = createServer({ ...tls, maxHeaderSize }, (request, response) => void this.#answer(request, response));
    this.#server.on('upgrade', (request, socket: Duplex, head) => void this.#upgrade(request, socket, head));
    this.#server.maxConnections = 1_000;
    this.#server.keepAliveTimeout = keepAliveMs;
  }

  #tlsSettings({ cert, key }: { readonly cert: string; readonly key: string }) {
    const { clientCa } = this.#options;
    return { cert, key, ...secureTls, ...(clientCa === undefined ? {} : { ca: clientCa }) };
  }

  /** The current serving certificate (PEM). */
  get certificate(): string {
    return this.#certificate;
  }

  /** The port that the server listens on. If the configured port is 0, the system assigns one. */
  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Uses another serving certificate (PEM) for new connections. */
  useCertificate(pair: { readonly cert: string; readonly key: string }): void {
    this.#server.setSecureContext(this.#tlsSettings(pair));
    this.#certificate = pair.cert;
  }

  async listen(signal: AbortSignal): Promise<void> {
    const { host, port } = this.#options;
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, host, resolve);
    });
    const close = (): void => {
      this.#server.close();
      this.#server.closeAllConnections();
      this.#upgrader.close();
      for (const socket of this.#upgraded) socket.destroy();
    };
    signal.addEventListener('abort', close, { once: true });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      await this.#auth.check(request);
      await this.#route(request, response);
    } catch (error) {
      const code = error instanceof HttpError ? error.code : 500;
      if (code === 500) this.#options.log.warn({ path: pathOf(request), err: error }, 'request failed');
      if (response.headersSent) response.destroy();
      else send(response, code, 'text/plain; charset=utf-8', `${(error as Error).message}\n`);
    }
  }

  async #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on('error', () => socket.destroy());
    this.#upgraded.add(socket);
    socket.once('close', () => this.#upgraded.delete(socket));
    (socket as TLSSocket).setTimeout(this.#options.configuration.streamingConnectionIdleTimeout, () =>
      socket.destroy(),
    );
    const warn = (error: unknown): void =>
      this.#options.log.warn({ path: pathOf(request), err: error }, 'stream failed');
    const onError = (error: unknown): void => {
      warn(error);
      socket.destroy();
    };
    try {
      await this.#auth.check(request);
      // The permissions are those for the normalized path, without `..`, so only this path may decide what is served.
      const { pathname, searchParams: query } = new URL(request.url ?? '/', 'https://kubelet');
      const stream = { upgrader: this.#upgrader, request, socket, head, query, onError };
      if (pathname.startsWith('/portForward/')) servePortForward(stream, this.#forwardedPod(pathname));
      else if (pathname === '/images/load') this.#loadImages(stream);
      else if (pathname.startsWith('/volumes/')) await serveVolumeTask(stream, pathname, this.#options.parts.mover);
      else this.#execOrAttach(stream);
    } catch (error) {
      if (!(error instanceof HttpError) || error.code === 500) warn(error);
      refuseUpgrade(socket, error);
    }
  }

  #execOrAttach(stream: StreamRequest): void {
    const { verb, query, name, instance, tty } = this.#findTarget(stream.request);
    if (verb !== 'exec' && verb !== 'attach') throw new HttpError(404, '404 page not found');
    if (instance?.state !== 'running') throw new HttpError(404, `container not found ("${name}")`);
    const { runtime } = this.#options.parts;
    serveCommand(stream, (options, session) =>
      verb === 'exec'
        ? runtime.exec(instance.id, query.getAll('command'), options, session)
        : runtime.attach(instance.id, { ...options, tty }, session),
    );
  }

  /**
   * Serves `wherry image load`. The client sends an image archive as standard input. Only version 5 of the protocol can
   * report the end of standard input.
   */
  #loadImages({ request, socket, head, onError }: StreamRequest): void {
    const protocols = remoteCommandProtocols.filter(({ close }) => close);
    this.#upgrader.webSocket(request, socket, head, protocols, (channels, protocol) => {
      const session = createChannelSession(channels, protocol, {
        input: true,
        output: false,
        error: false,
        tty: false,
      });
      const { parts, manager } = this.#options;
      const loaded = serveSession(session, async () => {
        if (session.stdin === undefined) throw new Error('the image archive is missing');
        await parts.imageService.load(session.stdin, session.disconnected);
        await flushImageStore(parts.runtime.info.imageFsPath);
        manager.retryImages();
      });
      loaded.catch(onError);
    });
  }

  #forwardedPod(path: string): ForwardedPod {
    const [, , namespace = '', name = ''] = path.split('/').map(decodeURIComponent);
    const worker = this.#options.manager.find(namespace, name);
    if (worker === undefined) throw new HttpError(404, `pod "${name}" does not exist`);
    const { containerCache, runtime } = this.#options.parts;
    const [sandbox] = containerCache.pod(worker.uid).sandboxes;
    if (sandbox === undefined || !sandbox.running) throw new HttpError(404, `pod "${name}" is not running`);
    const hostNetwork = isHostNetwork(worker.pod);
    return { name, uid: worker.uid, dial: (port) => runtime.portForward({ ...sandbox, hostNetwork }, port) };
  }

  #findTarget(request: IncomingMessage): {
    verb: string;
    query: URLSearchParams;
    worker: PodWorker;
    name: string;
    instance: ObservedContainer | undefined;
    tty: boolean;
  } {
    const url = new URL(request.url ?? '/', 'https://kubelet');
    const [, verb = '', namespace = '', pod = '', name = ''] = url.pathname.split('/').map(decodeURIComponent);
    if (!containerVerbs.has(verb)) throw new HttpError(404, '404 page not found');
    const worker = this.#options.manager.find(namespace, pod);
    if (worker === undefined) throw new HttpError(404, `pod "${pod}" does not exist`);
    const container = allContainers(worker.pod).find((candidate) => candidate.name === name);
    if (container === undefined) throw new HttpError(404, `container not found in pod: ${name}`);
    const instance = newestInstance(this.#options.parts.containerCache.pod(worker.uid), name);
    return { verb, query: url.searchParams, worker, name, instance, tty: container.tty ?? false };
  }

  async #route(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? '/', 'https://kubelet');
    const { pathname } = url;
    const { manager, parts } = this.#options;
    // The method decides the verb that was authorized.
    if (readOnlyPaths.test(pathname) && request.method !== 'GET' && request.method !== 'HEAD')
      throw new HttpError(405, '405: Method Not Allowed');
    const page = await this.#statusPage(url, request);
    if (page !== undefined) return send(response, page.status, page.contentType, page.body);
    if (pathname === '/pods' || pathname === '/pods/')
      return sendPods(
        response,
        manager.pods.map((pod) => ({ ...pod, apiVersion: 'v1', kind: 'Pod' })),
      );
    if (pathname === '/runningpods' || pathname === '/runningpods/')
      return sendPods(response, runningPods(parts.containerCache));
    if (pathname === '/logs' || pathname.startsWith('/logs/')) {
      if (!this.#options.configuration.enableSystemLogHandler) throw new HttpError(405, 'logs endpoint is disabled.');
      return this.#nodeLogs.serve(request, response);
    }
    if (pathname === '/images') {
      return send(response, 200, 'application/json', JSON.stringify(await listNodeImages(parts.imageService)));
    }
    const monitoring = await this.#monitoring.answer(url);
    if (monitoring !== undefined) {
      const { contentType, body } = monitoring;
      if (typeof body === 'string') return send(response, 200, contentType, body);
      response.writeHead(200, { 'content-type': contentType });
      return sendPieces(response, body);
    }
    await this.#logs(request, response);
  }

  #containerLogs(): string[] {
    const { containerCache: cache } = this.#options.parts;
    return cache.podUids().flatMap((uid) => cache.pod(uid).containers.flatMap(({ logPath }) => logPath ?? []));
  }

  async #statusPage({ pathname: path, href }: URL, { headers }: IncomingMessage): Promise<HealthResponse | undefined> {
    const { health } = this.#options;
    if (path.startsWith('/healthz')) return health.answer(href);
    if (path !== '/statusz' && path !== '/flagz') return undefined;
    return health.zPages?.answer({ path, accept: headers.accept, paths: debuggingPaths });
  }

  async #logs(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { verb, query, worker, name, tty } = this.#findTarget(request);
    if (verb !== 'containerLogs') throw new HttpError(400, 'Upgrade request required');
    const { runtime, containerCache, now } = this.#options.parts;
    const previous = ['1', 'true'].includes(query.get('previous') ?? '');
    const containerId = logSource(worker, name, previous);
    const instance = containerCache.pod(worker.uid).containers.find((c) => c.qualifiedId === containerId);
    if (instance === undefined) throw new HttpError(400, whyNoLogs(worker, name, previous));
    const disconnected = new AbortController();
    response.once('close', () => disconnected.abort());
    response.writeHead(200, { 'content-type': 'text/plain; charset=utf-8', 'transfer-encoding': 'chunked' });
    response.flushHeaders();
    await sendPieces(response, runtime.readLogs(instance.id, tty, parseLogOptions(query, now()), disconnected.signal));
  }
}

/** Sends the body of a response. The next piece is created only when the client has received most of the last ones. */
async function sendPieces(response: ServerResponse, pieces: Generator<string> | AsyncGenerator<Buffer>): Promise<void> {
  for await (const piece of pieces) {
    if (response.destroyed) return;
    // Node would first join the parts of a string, and then copy it again.
    const bytes = typeof piece === 'string' ? Buffer.from(piece) : piece;
    if (!response.write(bytes)) await new Promise((resolve) => response.once('drain', resolve).once('close', resolve));
  }
  response.end();
}

/**
 * Returns the id of the container whose log is requested. While a container waits for its restart, this is the previous
 * instance.
 */
function logSource(worker: PodWorker, name: string, previous: boolean): string | undefined {
  const found = statusOf(worker, name);
  const last = found?.lastState?.terminated?.containerID;
  if (previous || found?.state?.waiting !== undefined) return last;
  return found?.containerID;
}

function statusOf(worker: PodWorker, name: string): ContainerStatus | undefined {
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = worker.status();
  const all = [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses];
  return all.find((status) => status.name === name);
}

function whyNoLogs(worker: PodWorker, name: string, previous: boolean): string {
  const pod = worker.pod.metadata.name;
  if (previous) return `previous terminated container "${name}" in pod "${pod}" not found`;
  const found = statusOf(worker, name);
  const { reason = 'ContainerCreating', message = '' } = found?.state?.waiting ?? {};
  const image = ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'].includes(reason);
  if (image) return `container "${name}" in pod "${pod}" is waiting to start: trying and failing to pull image`;
  return `container "${name}" in pod "${pod}" is waiting to start: ${reason === '' ? message : reason}`;
}

/** Returns the path of a request for the log. The query is left out, because commands of exec can contain passwords. */
function pathOf({ url = '' }: IncomingMessage): string {
  return url.slice(0, 1_024).split('?', 1)[0] ?? '';
}

function sendPods(response: ServerResponse, items: readonly Pod[]): void {
  send(response, 200, 'application/json', JSON.stringify({ kind: 'PodList', apiVersion: 'v1', metadata: {}, items }));
}

function send(response: ServerResponse, code: number, contentType: string, body: string): void {
  const bytes = Buffer.from(body);
  response.writeHead(code, { 'content-type': contentType, 'content-length': bytes.length });
  response.end(bytes);
}
