import { type ChildProcess } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import tls from 'node:tls';
import { poll } from '@wherry/basics';
import { ensureClusterPki, ensureLeafCertificate } from '@wherry/pki';
import { type Daemon, wherryDaemon } from '../daemon.ts';
import { freePort } from '../free-port.ts';

const startTimeoutMs = 300_000;

/** The certificates with which a client connects to the apiserver under test as an administrator. */
export interface Identity {
  ca: string;
  cert: string;
  key: string;
  port: number;
}

/** An apiserver in a separate process, with a store on the disk of /var/tmp. */
export class ApiserverProcess implements AsyncDisposable {
  readonly folder: string;
  readonly identity: Identity;
  #daemon: Daemon | undefined;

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
  async start(environment: NodeJS.ProcessEnv = {}, flags: string[] = [], installation?: string): Promise<number> {
    const args = [`--data-dir=${join(this.folder, 'data')}`, ...this.sharedFlags(this.identity.port), ...flags];
    const started = performance.now();
    this.#daemon = wherryDaemon(join(this.folder, 'apiserver.log'), ['apiserver', ...args], installation, environment);
    await startServer(this.#daemon, this.identity);
    return performance.now() - started;
  }

  /** Writes the certificates for a client in another process. Returns the path of the file. */
  async writeIdentity(): Promise<string> {
    const path = join(this.folder, 'identity.json');
    await writeFile(path, JSON.stringify(this.identity), { mode: 0o600 });
    return path;
  }

  get pid(): number | undefined {
    return this.#daemon?.pid;
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.#daemon?.kill(signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Starts an apiserver. Resolves when it is ready. */
export async function startServer(daemon: Daemon, identity: Identity): Promise<void> {
  daemon.start();
  // Benchmarks measure the start, so the interval stays short. A new context for each attempt would slow down the start.
  const secureContext = tls.createSecureContext(identity);
  const hasStarted = await poll(() => !daemon.isRunning || isReady(identity.port, secureContext), {
    timeoutMs: startTimeoutMs,
    intervalMs: 2,
  });
  if (hasStarted && daemon.isRunning) return;
  await daemon.kill();
  throw new Error(`the apiserver did not become ready:\n${daemon.log().slice(-20_000)}`);
}

export async function stopServer(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGTERM');
  await exited;
}

function isReady(port: number, secureContext: tls.SecureContext): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = tls.connect({
      port,
      secureContext,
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
