import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, isIPv6, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

/**
 * Runs in a network namespace. It listens on ports and connects to others as ordered by JSON lines on standard input. A
 * server answers each client with "<name of the server> <address of the client>".
 */
interface Order {
  readonly id: number;
  readonly op: keyof typeof operations;
  readonly protocol: 'tcp' | 'udp';
  readonly host: string;
  readonly port: number;
  /** The name of a server, the request of a client, or the path of a Unix socket. */
  readonly text: string;
  readonly timeoutMs: number;
  /** Only for UDP. 0 selects a free port. */
  readonly sourcePort: number;
}

const operations = { serve, ask, echo, talk, relay, giveUp, ping: () => Promise.resolve('') };
const resendMs = 1_000;
/** Ends each connection that still waits for an answer. */
const waiting = new Set<() => void>();
/** The open connections of talk(), by their names. */
const talks = new Map<string, Socket>();

for await (const line of createInterface({ input: process.stdin })) {
  const order = JSON.parse(line) as Order;
  operations[order.op](order).then(
    (reply) => answer({ id: order.id, reply }),
    (error: NodeJS.ErrnoException) => answer({ id: order.id, error: error.code ?? error.message }),
  );
}
// The process that sent the orders has ended.
process.exit();

function answer(message: unknown): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

/** A server at `::` also has IPv4 clients. */
function serve({ protocol, host, port, text: name }: Order): Promise<string> {
  const greeting = (client = ''): string => `${name} ${client.replace(/^::ffff:/, '')}`;
  return new Promise((resolve, reject) => {
    if (protocol === 'tcp') {
      const server = createServer((socket) => {
        socket.on('error', () => socket.destroy());
        socket.end(greeting(socket.remoteAddress));
      });
      server.on('error', reject);
      server.listen(port, host, () => resolve('serving'));
    } else {
      const server = createSocket(isIPv6(host) ? 'udp6' : 'udp4', (_message, from) => {
        server.send(greeting(from.address), from.port, from.address);
      });
      server.on('error', reject);
      server.bind(port, host, () => resolve('serving'));
    }
  });
}

async function ask(order: Order): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const client = (order.protocol === 'tcp' ? tcpClient : udpClient)(order, resolve, reject);
  const end = (): void => reject(new Error(client.isConnected() ? 'no answer' : 'timeout'));
  const timer = setTimeout(end, order.timeoutMs);
  waiting.add(end);
  try {
    return await promise;
  } finally {
    waiting.delete(end);
    clearTimeout(timer);
    client.close();
  }
}

interface Client {
  isConnected(): boolean;
  close(): void;
}

function tcpClient(
  { host, port, text }: Order,
  resolve: (text: string) => void,
  reject: (error: Error) => void,
): Client {
  const socket = connect({ host, port });
  let received = '';
  if (text) socket.write(text);
  socket.on('data', (chunk) => (received += chunk.toString()));
  socket.on('end', () => resolve(received));
  socket.on('error', reject);
  return { isConnected: () => !socket.connecting, close: () => socket.destroy() };
}

function udpClient(
  { host, port, sourcePort }: Order,
  resolve: (text: string) => void,
  reject: (error: Error) => void,
): Client {
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
  let timer: NodeJS.Timeout | undefined;
  socket.on('message', (message) => resolve(message.toString()));
  socket.on('error', reject);
  socket.on('connect', () => {
    socket.send('?');
    // A datagram can be lost, for example while the kernel resolves the address of a neighbour.
    timer = setInterval(() => socket.send('?'), resendMs);
  });
  // The socket is connected, so that an ICMP rejection causes an error.
  socket.bind(sourcePort, () => socket.connect(port, host));
  const close = (): void => {
    clearInterval(timer);
    socket.close();
  };
  return { isConnected: () => false, close };
}

/** Keeps connections open, and answers each message with the name of the server. */
async function echo({ port, text: name }: Order): Promise<string> {
  const server = createServer((socket) =>
    socket.on('error', () => socket.destroy()).on('data', () => socket.write(name)),
  );
  await once(server.listen(port, '::'), 'listening');
  return 'serving';
}

async function talk({ host, port, text: name, timeoutMs }: Order): Promise<string> {
  const socket = talks.get(name) ?? connect({ host, port }).on('error', () => talks.delete(name));
  talks.set(name, socket);
  socket.write('?');
  return String((await once(socket, 'data', { signal: AbortSignal.timeout(timeoutMs) }))[0]);
}

function giveUp(): Promise<string> {
  for (const end of waiting) end();
  return Promise.resolve('');
}

/** Forwards connections to 127.0.0.1:PORT to a Unix socket, which all namespaces can use. */
function relay({ port, text: path }: Order): Promise<string> {
  return new Promise((resolve, reject) => {
    const door = createServer((client) => {
      const server = connect(path);
      client.pipe(server).pipe(client);
      client.on('error', () => server.destroy());
      server.on('error', () => client.destroy());
      client.on('close', () => server.destroy());
      server.on('close', () => client.destroy());
    });
    door.on('error', reject).listen(port, '127.0.0.1', () => resolve('listening'));
  });
}
