import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodes, pods } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import type { KeyPair } from '@wherry/pki';
import { SpdyConnection, type SpdyStream } from '@wherry/streaming';
import { startTestApiserver } from '../../harness/control-plane/cluster-fixture.ts';
import { type OpenPage, openPage, runDashboard, startBrowser } from '../../harness/open-page.ts';
import { writeKubeconfig } from '../../harness/control-plane/write-kubeconfig.ts';

export const linesPerSecond = 10_000;
const intervalMs = 50;

export interface KubeletFixture extends AsyncDisposable {
  readonly kubelet: TestKubelet;
  /** Opens a tab of the pod in a window of its own. */
  open(tab: string): Promise<OpenPage>;
}

/**
 * Starts an apiserver with one node and one pod, the dashboard and a browser. Simulated nodes have no logs and shells.
 */
export async function startWithKubelet(pod: string): Promise<KubeletFixture> {
  await using resources = new AsyncDisposableStack();
  const cluster = await startTestApiserver();
  resources.defer(() => cluster.close());
  const kubelet = resources.use(await TestKubelet.start(cluster.client, cluster.serving, pod));
  const folder = await mkdtemp(join(tmpdir(), 'wherry-dashboard-'));
  resources.defer(() => rm(folder, { recursive: true }));
  const kubeconfig = join(folder, 'config');
  await writeKubeconfig(kubeconfig, cluster.config);
  const server = resources.use(await runDashboard(kubeconfig));
  const browser = await startBrowser();
  resources.defer(() => browser.close());
  const active = resources.move();
  return {
    kubelet,
    open: (tab) => openPage(browser, server, `/objects/core/v1/pods/default/${pod}?tab=${tab}`),
    [Symbol.asyncDispose]: () => active.disposeAsync(),
  };
}

/** Writes 10,000 log lines a second for its pod. Its shells are those of this host. */
export class TestKubelet implements AsyncDisposable {
  readonly #server: Server;
  readonly #startMs: number = Date.now() - 10_000;
  /** Number of shells that have not ended. */
  shells = 0;

  private constructor(server: Server) {
    this.#server = server;
    server.on('request', ({ url = '' }, response) => void this.#sendLog(new URL(url, 'https://node'), response));
    server.on('upgrade', (request, socket, head: Buffer) => {
      socket.on('error', () => socket.destroy());
      const protocol = 'X-Stream-Protocol-Version: v4.channel.k8s.io';
      socket.write(
        `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n${protocol}\r\n\r\n`,
      );
      if (head.length > 0) socket.unshift(head);
      this.#runShell(socket, new URL(request.url ?? '', 'https://node').searchParams.get('command') ?? '');
    });
  }

  /** Adds a node with one pod in the namespace default. */
  static async start(client: RestClient, serving: KeyPair, pod: string): Promise<TestKubelet> {
    const kubelet = new TestKubelet(createServer(serving));
    await once(kubelet.#server.listen(0, '127.0.0.1'), 'listening');
    const { port: Port } = kubelet.#server.address() as AddressInfo;
    await client.resource(nodes).create({ metadata: { name: 'real' }, spec: {} });
    const addresses = [{ type: 'InternalIP', address: '127.0.0.1' }];
    await client.request({
      method: 'PATCH',
      path: '/api/v1/nodes/real/status',
      contentType: 'application/merge-patch+json',
      body: { status: { addresses, daemonEndpoints: { kubeletEndpoint: { Port } } } },
    });
    await client.resource(pods).create({
      metadata: { name: pod, namespace: 'default' },
      spec: { nodeName: 'real', containers: [{ name: 'main', image: 'test:1' }] },
    });
    return kubelet;
  }

  async #sendLog({ searchParams: query }: URL, response: ServerResponse): Promise<void> {
    const isFollowed = query.get('follow') === 'true';
    const written = (): number => Math.floor(((Date.now() - this.#startMs) * linesPerSecond) / 1000);
    // A complete log is only its beginning, so that it does not grow with the duration of the tests.
    const newest = (): number => (isFollowed ? written() : Math.min(written(), linesPerSecond));
    const since = query.get('sinceTime');
    const first = since === null ? 0 : (Date.parse(since) - this.#startMs) * (linesPerSecond / 1000);
    let next = Math.max(first, newest() - Number(query.get('tailLines') ?? Number.POSITIVE_INFINITY), 0);
    response.writeHead(200, { 'content-type': 'text/plain' });
    do {
      let text = '';
      for (const end = newest(); next < end; next += 1) text += this.#line(next, query.get('timestamps') === 'true');
      response.write(text);
      do await sleep(intervalMs);
      while (response.writableNeedDrain && !response.destroyed);
    } while (isFollowed && !response.destroyed);
    response.end();
  }

  #line(number: number, hasTime: boolean): string {
    const microseconds = String((number % (linesPerSecond / 1000)) * 100).padStart(3, '0');
    const time = new Date(this.#startMs + Math.floor(number / (linesPerSecond / 1000))).toISOString();
    const prefix = hasTime ? `${time.replace('Z', `${microseconds}000Z`)} ` : '';
    return `${prefix}line ${number} \u001b[32mGET\u001b[0m /orders/${number % 97} 200 in 12 ms, client 192.0.2.17\n`;
  }

  #runShell(transport: Duplex, command: string): void {
    const streams = new Map<string, SpdyStream>();
    new SpdyConnection('server', transport, (stream) => {
      stream.on('error', () => undefined);
      streams.set(stream.headers['streamtype'] ?? '', stream);
      const [error, stdin, stdout] = ['error', 'stdin', 'stdout'].map((type) => streams.get(type));
      if (!error || !stdin || !stdout || stdin.listenerCount('data') > 0) return;
      const fail = (message: string, causes: object[]): void => {
        error.end(JSON.stringify({ kind: 'Status', status: 'Failure', message, details: { causes } }));
      };
      if (command === 'bash') return fail('exec: "bash": executable file not found in $PATH', []);
      // `script` gives the shell a terminal.
      const shell = spawn('script', ['-qefc', 'sh', '/dev/null'], {
        env: { ...process.env, TERM: 'xterm' },
      });
      this.shells += 1;
      stdin.pipe(shell.stdin.on('error', () => undefined));
      transport.once('close', () => shell.kill());
      shell.stdout.pipe(stdout, { end: false });
      shell.once('close', (code) => {
        this.shells -= 1;
        fail(`command terminated with exit code ${code}`, [{ reason: 'ExitCode', message: String(code) }]);
        stdout.end();
      });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, 'close');
  }
}
