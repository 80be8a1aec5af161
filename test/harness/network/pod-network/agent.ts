import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';

/**
 * Runs in a network namespace, and executes orders from JSON lines on standard input. It serves TCP and UDP on port 80.
 * The TCP server replies with the address of the client and the number of received bytes. The UDP server returns the
 * received data, with the address of the client in the first 15 bytes.
 */
export interface Order {
  readonly id: number;
  readonly op: 'tcp' | 'udp' | 'flood' | 'pingPong' | 'fragments' | 'cpu';
  readonly host: string;
  readonly port: number;
  /**
   * The number of payload bytes. For `flood`, the duration in milliseconds, and for `pingPong`, the number of rounds.
   */
  readonly size: number;
  readonly timeoutMs: number;
  /** Local address to bind, or '' for the kernel's choice. */
  readonly source: string;
}

const port = 80;

const server = createServer({ allowHalfOpen: true }, (socket) => {
  let bytes = 0;
  socket.on('data', (chunk) => (bytes += chunk.length));
  socket.on('end', () => socket.end(`${socket.remoteAddress?.replace('::ffff:', '')} ${bytes}`));
  socket.on('error', () => socket.destroy());
});
server.listen(port, '::');
const datagrams = (['udp4', 'udp6'] as const).map((type) => {
  const socket = createSocket({ type, ipv6Only: type === 'udp6' }, (message, from) => {
    message.write(from.address.padEnd(15), 0);
    socket.send(message, from.port, from.address);
  });
  return socket.on('error', (error) => process.stderr.write(`${error.message}\n`)).bind(port);
});
await Promise.all([server, ...datagrams].map((one) => once(one, 'listening')));
answer({ id: 0, reply: 'ready' });

for await (const line of createInterface({ input: process.stdin })) {
  const order = JSON.parse(line) as Order;
  const work = { tcp, udp, flood, pingPong, fragments, cpu }[order.op](order);
  work.then(
    (reply) => answer({ id: order.id, reply }),
    (error: NodeJS.ErrnoException) => answer({ id: order.id, error: error.code ?? error.message }),
  );
}
// The process that sent the orders has ended.
process.exit();

function answer(message: unknown): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

/** Returns "<own address as the server sees it> <number of received bytes>". */
function tcp({ host, port: to, size, timeoutMs, source }: Order): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port: to, ...(source === '' ? {} : { localAddress: source }) });
    let text = '';
    const timer = setTimeout(() => socket.destroy(new Error('timeout')), timeoutMs);
    socket.on('connect', () => socket.end(Buffer.alloc(size, 'x')));
    socket.on('data', (chunk) => (text += chunk.toString()));
    socket.on('end', () => resolve(text));
    socket.on('error', reject);
    socket.on('close', () => clearTimeout(timer));
  });
}

/** Returns "<own address as the server sees it> <number of returned bytes>". */
function udp({ host, port: to, size, timeoutMs, source }: Order): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
    const done = (settle: () => void): void => {
      clearTimeout(timer);
      clearInterval(again);
      socket.close();
      settle();
    };
    const timer = setTimeout(() => done(() => reject(new Error('timeout'))), timeoutMs);
    const send = (): void => socket.send(Buffer.alloc(Math.max(size, 15), 'x'), to, host);
    const again = setInterval(send, 500);
    socket.on('message', (message) =>
      done(() => resolve(`${message.subarray(0, 15).toString().trim()} ${message.length}`)),
    );
    socket.on('error', (error) => done(() => reject(error)));
    socket.bind(0, source === '' ? undefined : source, send);
  });
}

/** Sends over one connection for some time. Returns the bytes per second that the server has received. */
function flood({ host, port: to, size: durationMs }: Order): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunk = Buffer.alloc(1 << 20);
    const socket = connect({ host, port: to });
    let text = '';
    let fromMs = 0;
    const write = (): void => {
      while (performance.now() - fromMs < durationMs) if (!socket.write(chunk)) return;
      socket.end();
    };
    socket.on('connect', () => {
      fromMs = performance.now();
      write();
    });
    socket.on('drain', write);
    socket.on('data', (part) => (text += part.toString()));
    socket.on('end', () => resolve(String((Number(text.split(' ')[1]) * 1_000) / (performance.now() - fromMs))));
    socket.on('error', reject);
  });
}

/** Sends small datagrams there and back, one after another. Returns the sorted times in microseconds as JSON. */
function pingPong({ host, port: to, size: rounds, timeoutMs }: Order): Promise<string> {
  return new Promise((resolve, reject) => {
    const times: number[] = [];
    const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
    const done = (settle: () => void): void => {
      clearTimeout(timer);
      socket.close();
      settle();
    };
    const timer = setTimeout(() => done(() => reject(new Error('timeout'))), timeoutMs);
    const ball = Buffer.alloc(15);
    let sentMs = 0;
    const send = (): void => {
      sentMs = performance.now();
      socket.send(ball, to, host);
    };
    socket.on('message', () => {
      times.push((performance.now() - sentMs) * 1_000);
      if (times.length < rounds) send();
      else done(() => resolve(JSON.stringify(times.toSorted((a, b) => a - b))));
    });
    socket.on('error', (error) => done(() => reject(error)));
    send();
  });
}

/** Returns how many fragments this namespace has created or reassembled so far. */
function fragments(): Promise<string> {
  const [names = [], values = []] = readFileSync('/proc/self/net/snmp', 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('Ip:'))
    .map((line) => line.split(' '));
  const count = (name: string): number => Number(values[names.indexOf(name)]);
  return Promise.resolve(String(count('FragCreates') + count('ReasmReqds')));
}

/**
 * Returns the CPU time of this process so far in milliseconds. The kernel does most of the network's work in the
 * context of the sender and the receiver.
 */
function cpu(): Promise<string> {
  const { user, system } = process.cpuUsage();
  return Promise.resolve(String((user + system) / 1_000));
}
