import { spawn } from 'node:child_process';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { daemonEnvironment } from '../../../apps/wherry/src/daemons/processes.ts';
import { residentBytes } from '../processes/apiserver-process.ts';
import { mebibytes, milliseconds, quantile, table } from '../report.ts';

const main = fileURLToPath(new URL('../../../apps/cluster-dns/src/main.ts', import.meta.url));
const serviceCount = 5_000;
const runSeconds = 5;
const sockets = 4;
const windows = [1, 16, 64];
const lostMs = 1_000;
const recordTypes = { A: 1, SRV: 33 } as const;

/** Measures cluster-dns on one core. The other core sends the UDP queries that pods usually send. */
export async function dns(): Promise<string> {
  const folder = await mkdtemp('/var/tmp/wherry-bench-dns-');
  try {
    const snapshot = join(folder, 'snapshot.json');
    await writeFile(snapshot, JSON.stringify({ kind: 'List', items: objects() }));
    return await measure(snapshot);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function measure(snapshot: string): Promise<string> {
  const flags = ['health', 'ready', 'metrics'].map((name) => `--${name}-bind-address=`);
  const args = ['-c', '0', process.execPath, main, `--static-snapshot=${snapshot}`, '--bind-address=127.0.0.1'];
  const env = { ...process.env, ...daemonEnvironment([process.execPath, main]) };
  const child = spawn('taskset', [...args, '--port=0', '--upstream=none', '--lameduck=0s', ...flags], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env,
  });
  try {
    let port = 0;
    for await (const line of createInterface({ input: child.stderr })) {
      const told = JSON.parse(line) as { msg: string; port?: number };
      if (told.msg === 'serving DNS') port = told.port ?? 0;
      if (told.msg === 'serving a static snapshot') break;
    }
    child.stderr.resume();
    await load(port, 16);
    const rows: string[][] = [];
    for (const window of windows) {
      const { latenciesMs, lost } = await load(port, window);
      const [p50, p99] = [0.5, 0.99].map((share) => milliseconds(quantile(latenciesMs, share)));
      const rate = Math.round(latenciesMs.length / runSeconds).toLocaleString('en-US');
      rows.push([String(window), `${rate}/s`, p50!, p99!, String(lost)]);
    }
    rows.push(['RSS', mebibytes(await residentBytes(child.pid!)), '', '', '']);
    return table([`questions under way, of ${serviceCount} Services`, 'answers', 'p50', 'p99', 'lost'], rows);
  } finally {
    child.kill('SIGTERM');
    await once(child, 'exit');
  }
}

/** Keeps `window` queries in flight all the time. A query without a response after a second counts as lost. */
async function load(port: number, window: number): Promise<{ latenciesMs: number[]; lost: number }> {
  const names = questions();
  const latenciesMs: number[] = [];
  let lost = 0;
  let next = 0;
  const until = performance.now() + runSeconds * 1000;
  const one = async (asker: Asker): Promise<void> => {
    while (performance.now() < until) {
      const tookMs = await asker.ask(names[next++ % names.length]!);
      if (tookMs === undefined) lost++;
      else latenciesMs.push(tookMs);
    }
  };
  const askers = await Promise.all(Array.from({ length: Math.min(sockets, window) }, () => Asker.open(port)));
  await Promise.all(Array.from({ length: window }, (_, index) => one(askers[index % askers.length]!)));
  for (const asker of askers) asker.close();
  return { latenciesMs, lost };
}

class Asker {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, () => void>();
  #id = 0;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('message', (answer) => this.#waiting.get(answer.readUInt16BE(0))?.());
  }

  static async open(port: number): Promise<Asker> {
    const socket = createSocket('udp4');
    socket.connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return new Asker(socket);
  }

  /** Returns the latency in ms, or undefined if there was no response. */
  async ask(question: Buffer): Promise<number | undefined> {
    const id = (this.#id = (this.#id + 1) & 0xffff);
    const message = Buffer.from(question);
    message.writeUInt16BE(id, 0);
    const answered = Promise.withResolvers<boolean>();
    const timer = setTimeout(() => answered.resolve(false), lostMs);
    this.#waiting.set(id, () => answered.resolve(true));
    const sent = performance.now();
    this.#socket.send(message);
    const came = await answered.promise;
    clearTimeout(timer);
    this.#waiting.delete(id);
    return came ? performance.now() - sent : undefined;
  }

  close(): void {
    this.#socket.close();
  }
}

/**
 * The queries for Services: the full name, a name with another suffix from the search list of a pod, which does not
 * exist, and the SRV record of the port.
 */
function questions(): Buffer[] {
  return Array.from({ length: serviceCount }, (_, index) => `svc-${(index * 7919) % serviceCount}`).flatMap(
    (name, index) => [
      question(`${name}.ns-${index % 10}.svc.cluster.local`, recordTypes.A),
      question(`${name}.ns-0.svc.cluster.local.default.svc.cluster.local`, recordTypes.A),
      ...(index % 10 === 0 ? [question(`_http._tcp.${name}.ns-0.svc.cluster.local`, recordTypes.SRV)] : []),
    ],
  );
}

/** Encodes a DNS query (RFC 1035) with the EDNS record (RFC 6891) that resolvers send. */
function question(name: string, type: number): Buffer {
  const labels = name.split('.').map((label) => Buffer.from(`${String.fromCharCode(label.length)}${label}`, 'latin1'));
  const head = Buffer.from([0, 0, 1, 0, 0, 1, 0, 0, 0, 0, 0, 1]);
  const edns = Buffer.from([0, 0, 41, 4, 208, 0, 0, 0, 0, 0, 0]);
  return Buffer.concat([head, ...labels, Buffer.from([0, 0, type, 0, 1]), edns]);
}

function objects() {
  const namespaces = Array.from({ length: 10 }, (_, index) => ({
    kind: 'Namespace',
    metadata: { name: `ns-${index}` },
  }));
  const services = Array.from({ length: serviceCount }, (_, index) => ({
    kind: 'Service',
    metadata: { name: `svc-${index}`, namespace: `ns-${index % 10}` },
    spec: {
      clusterIP: `10.96.${index >> 8}.${index & 255}`,
      ports: [{ name: 'http', port: 80, protocol: 'TCP' }],
    },
  }));
  return [...namespaces, ...services];
}
