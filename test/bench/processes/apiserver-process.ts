import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import tls from 'node:tls';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ensureClusterPki, ensureLeafCertificate } from '@wherry/pki';
import { daemonEnvironment } from '../../../apps/wherry/src/daemons/processes.ts';

const main = fileURLToPath(new URL('../../../apps/apiserver/src/main.ts', import.meta.url));
const probe = fileURLToPath(new URL('./loop-probe.ts', import.meta.url));
const daemonVariables = daemonEnvironment([process.execPath, main]);
const checkoutRoot = fileURLToPath(new URL('../../../', import.meta.url));

/** The certificates with which a client connects to the apiserver under test as an administrator. */
export interface Identity {
  ca: string;
  cert: string;
  key: string;
  port: number;
}

export interface LoopProbe {
  p50: number;
  p99: number;
  max: number;
  /** CPU time of the main thread between two turns of a 5 ms timer, in ms. */
  heldP99: number;
  heldMax: number;
  /** CPU time of the process since its start, in ms. */
  cpuMs: number;
  rss: number;
  heapTotal: number;
  heapUsed: number;
  external: number;
  files: number;
}

/** An apiserver in a separate process, with a store on the disk of /var/tmp. */
export class ApiserverProcess implements AsyncDisposable {
  readonly folder: string;
  readonly identity: Identity;
  #child: ChildProcess | undefined;

  private constructor(folder: string, identity: Identity) {
    this.folder = folder;
    this.identity = identity;
  }

  static async prepare(): Promise<ApiserverProcess> {
    const folder = await mkdtemp('/var/tmp/wherry-bench-');
    const now = new Date();
    const pki = join(folder, 'pki');
    const { ca } = await ensureClusterPki({ dir: pki, dnsNames: ['localhost'], ipAddresses: ['127.0.0.1'], now });
    const admin = await ensureLeafCertificate(pki, 'admin', ca, now, {
      commonName: 'admin',
      organizations: ['system:masters'],
      usages: ['client'],
    });
    return new ApiserverProcess(folder, { ca: ca.cert, ...admin, port: await freePort() });
  }

  get #probeFile(): string {
    return join(this.folder, 'probe.json');
  }

  /** Returns the flags that upstream's apiserver has too, so that both can serve the same clients. */
  sharedFlags(port: number): string[] {
    const pki = (name: string): string => join(this.folder, 'pki', name);
    return [
      `--secure-port=${port}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=192.0.2.1',
      `--tls-cert-file=${pki('apiserver.crt')}`,
      `--tls-private-key-file=${pki('apiserver.key')}`,
      `--client-ca-file=${pki('ca.crt')}`,
      `--kubelet-client-certificate=${pki('apiserver-kubelet-client.crt')}`,
      `--kubelet-client-key=${pki('apiserver-kubelet-client.key')}`,
      `--kubelet-certificate-authority=${pki('ca.crt')}`,
      `--service-account-key-file=${pki('sa.pub')}`,
      `--service-account-signing-key-file=${pki('sa.key')}`,
      '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
      '--service-cluster-ip-range=10.96.0.0/16',
      '--authorization-mode=Node,RBAC',
    ];
  }

  /** Starts the apiserver. Returns the time from exec to the first 200 response of /readyz, in ms. */
  async start(environment: NodeJS.ProcessEnv = {}, flags: string[] = []): Promise<number> {
    const args = [main, `--data-dir=${join(this.folder, 'data')}`, ...this.sharedFlags(this.identity.port), ...flags];
    const started = performance.now();
    const env = { ...process.env, ...daemonVariables, ...environment };
    this.#child = await startServer(process.execPath, args, this.identity, env);
    return performance.now() - started;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Returns the resident memory in bytes. */
  async residentBytes(): Promise<number> {
    return residentBytes(this.#child!.pid!);
  }

  /** Returns the environment for a start in which probe() can be used. */
  probed(): NodeJS.ProcessEnv {
    return { NODE_OPTIONS: `${daemonVariables.NODE_OPTIONS} --import=${probe}`, LOOP_PROBE: this.#probeFile };
  }

  /**
   * Returns the delays of the event loop since the last call, and the memory. The apiserver must have been started with
   * `probed`.
   */
  async probe(): Promise<LoopProbe> {
    await rm(this.#probeFile, { force: true });
    this.#child!.kill('SIGUSR2');
    for (;;) {
      const text = await readFile(this.#probeFile, 'utf8').catch(() => '');
      if (text.endsWith('}')) return JSON.parse(text) as LoopProbe;
      await sleep(5);
    }
  }

  async stop(): Promise<void> {
    if (this.#child !== undefined) await stopServer(this.#child);
    this.#child = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Starts an apiserver. Resolves when it is ready. */
export async function startServer(
  program: string,
  args: string[],
  identity: Identity,
  env: NodeJS.ProcessEnv = process.env,
): Promise<ChildProcess> {
  const log: string[] = [];
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'], env, cwd: checkoutRoot });
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data: Buffer) => void (log.push(data.toString()) > 200 && log.shift()));
  while (!(await isReady(identity))) {
    if (child.exitCode !== null) throw new Error(`the apiserver ended:\n${log.join('')}`);
    await sleep(2);
  }
  return child;
}

export async function stopServer(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGTERM');
  await exited;
}

export async function residentBytes(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1]) * 1024;
}

/** The largest resident memory of a process since its start. */
export async function peakBytes(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1]) * 1024;
}

/** Writes the certificates for a load generator in another process. */
export async function writeIdentity(identity: Identity, path: string): Promise<void> {
  await writeFile(path, JSON.stringify(identity), { mode: 0o600 });
}

function isReady(identity: Identity): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = tls.connect({
      ...identity,
      host: '127.0.0.1',
      ALPNProtocols: ['http/1.1'],
      servername: 'localhost',
    });
    socket.on('secureConnect', () =>
      socket.write('GET /readyz HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n'),
    );
    socket.once('data', (data: Buffer) => {
      resolve(data.toString().startsWith('HTTP/1.1 200'));
      socket.destroy();
    });
    socket.on('error', () => resolve(false));
    socket.on('close', () => resolve(false));
  });
}

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}
