import { spawn } from 'node:child_process';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { daemonEnvironment } from '../../../apps/wherry/src/host/processes/processes.ts';
import { residentBytes } from '../../harness/usage.ts';
import { count, mebibytes, perSecond, type Table } from '../report.ts';

const main = fileURLToPath(new URL('../../../apps/cluster-dns/src/main.ts', import.meta.url));
const serviceCount = 5_000;
const runSeconds = 5;
const sockets = 4;
const windows = [1, 16, 64];
const lostMs = 1_000;
const recordTypes = { A: 1, SRV: 33 } as const;

/** Measures cluster-dns on one core. The other core sends the UDP queries that pods usually send. */
export async function dns(): Promise<Table> {
  const folder = await mkdtemp('/var/tmp/wherry-bench-dns-');
  try {
    const snapshot = join(folder, 'snapshot.json');
    await writeFile(snapshot, JSON.stringify({ kind: 'List', items: objects() }));
    return await measure(snapshot);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function measure(snapshot: string): Promise<Table> {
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
      const entry = JSON.parse(line) as { msg: string; port?: number };
      if (entry.msg === 'serving DNS') port = entry.port ?? 0;
      if (entry.msg === 'serving a static snapshot') break;
    }
    child.stderr.resume();
    await load(port, 16);
    const rates: string[] = [];
    let allLost = 0;
    for (const window of windows) {
      const { answered, lost } = await load(port, window);
      rates.push(perSecond(answered / runSeconds));
      allLost += lost;
    }
    return {
      header: ['DNS queries on one core', ...windows.map((window) => `${window} at once`), 'lost', 'memory'],
      rows: [[`${count(serviceCount)} Services`, ...rates, count(allLost), mebibytes(await residentBytes(child.pid!))]],
    };
  } finally {
    child.kill('SIGTERM');
    await once(child, 'exit');
  }
}

/** Keeps `window` queries in flight all the time. A query without a response after a second counts as lost. */
async function load(port: number, window: number): Promise<{ answered: number; lost: number }> {
  const names = questions();
  let answered = 0;
  let lost = 0;
  let next = 0;
  const until = performance.now() + runSeconds * 1000;
  const one = async (client: DnsClient): Promise<void> => {
    while (performance.now() < until) {
      if (await client.ask(names[next++ % names.length]!)) answered++;
      else lost++;
    }
  };
  const clients = await Promise.all(Array.from({ length: Math.min(sockets, window) }, () => DnsClient.open(port)));
  await Promise.all(Array.from({ length: window }, (_, index) => one(clients[index % clients.length]!)));
  for (const client of clients) client.close();
  return { answered, lost };
}

class DnsClient {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, () => void>();
  #id = 0;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('message', (answer) => this.#waiting.get(answer.readUInt16BE(0))?.());
  }

  static async open(port: number): Promise<DnsClient> {
    const socket = createSocket('udp4');
    socket.connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return new DnsClient(socket);
  }

  /** Returns whether a response arrived. */
  async ask(question: Buffer): Promise<boolean> {
    this.#id = (this.#id + 1) & 0xffff;
    const id = this.#id;
    const message = Buffer.from(question);
    message.writeUInt16BE(id, 0);
    const answered = Promise.withResolvers<boolean>();
    const timer = setTimeout(() => answered.resolve(false), lostMs);
    this.#waiting.set(id, () => answered.resolve(true));
    this.#socket.send(message);
    const came = await answered.promise;
    clearTimeout(timer);
    this.#waiting.delete(id);
    return came;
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
