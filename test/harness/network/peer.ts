import { createSocket } from 'node:dgram';
import { lookup, Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer as createHttpServer, request, type IncomingMessage } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { hostname } from 'node:os';

/**
 * An agent in a pod or on a host. It listens on ports, and connects to others when `POST /do` sends a list of orders.
 * Over HTTP, TCP and UDP, it answers each client with "<its name> <address of the client>".
 *
 * node peer.ts CONTROL [tcp:PORT|udp:PORT|first:HOST:PORT...]. CONTROL is a port or the path of a Unix socket, and
 * $NAME the name. With `first`, it connects to an address before it does anything else, and logs how many attempts
 * succeeded. With LISTEN=:: it serves both IP families. Images contain only this file, so it imports no other.
 */
export type Order =
  | Ask
  | Serve
  // `begin` does not wait for answers. `giveUp` ends these attempts like a timeout, and returns their outcomes as JSON.
  | { do: 'begin'; asks: readonly Ask[] }
  | { do: 'giveUp' }
  | { do: 'talk'; name: string; host: string; port: number; timeoutMs: number }
  | { do: 'pingPong'; host: string; port: number; rounds: number }
  | { do: 'http'; url: string; timeoutMs: number; method?: string; body?: string }
  | { do: 'lookup'; name: string }
  | { do: 'resolve'; type: 'A' | 'AAAA' | 'SRV' | 'PTR' | 'CNAME'; name: string; server?: string }
  | { do: 'ready'; ready: boolean };
export type Protocol = 'tcp' | 'udp';
export type Outcome = { reply: string } | { error: string };

export interface Ask {
  do: 'ask';
  protocol: Protocol;
  host: string;
  port: number;
  timeoutMs: number;
  /** The number of bytes to send. */
  size?: number;
  source?: string;
  /** Only for UDP. */
  sourcePort?: number;
}

interface Serve {
  do: 'serve';
  protocol: Protocol;
  port: number;
  name?: string;
  /**
   * A `counting` server answers with "<address of the client> <number of received bytes>". A `lasting` one keeps TCP
   * connections open, and answers each message with its name.
   */
  kind?: 'counting' | 'lasting';
}

const resendMs = 1_000;
const maxBody = 1 << 22;
const firstTries = 15;
const self = process.env['NAME'] ?? hostname();
const listenAddress = process.env['LISTEN'] ?? '0.0.0.0';
/** The open connections of `talk`, by their names. */
const talks = new Map<string, Socket>();
const begun: { result: Promise<Outcome>; giveUp: AbortController }[] = [];
let ready = true;

function outcome(work: Promise<string>): Promise<Outcome> {
  return work.then(
    (reply) => ({ reply }),
    (error: NodeJS.ErrnoException) => ({ error: error.code ?? error.message }),
  );
}

async function carryOut(order: Order): Promise<string> {
  switch (order.do) {
    case 'ask':
      return ask(order);
    case 'serve':
      await serve(order);
      return 'serving';
    case 'begin':
      for (const each of order.asks) {
        const giveUp = new AbortController();
        begun.push({ result: outcome(ask(each, giveUp.signal)), giveUp });
      }
      return 'begun';
    case 'giveUp':
      for (const { giveUp } of begun) giveUp.abort();
      return JSON.stringify(await Promise.all(begun.splice(0).map(({ result }) => result)));
    case 'talk':
      return talk(order);
    case 'pingPong':
      return pingPong(order);
    case 'http':
      return http(order);
    case 'lookup':
      return (await lookup(order.name, { family: 4 })).address;
    case 'resolve':
      return resolve(order);
    case 'ready':
      ready = order.ready;
      return String(ready);
  }
}

async function ask(order: Ask, giveUp?: AbortSignal): Promise<string> {
  const answer = Promise.withResolvers<string>();
  const client = (order.protocol === 'tcp' ? tcpClient : udpClient)(order, answer);
  const end = (): void => answer.reject(new Error(client.isConnected() ? 'no answer' : 'timeout'));
  const timer = setTimeout(end, order.timeoutMs);
  giveUp?.addEventListener('abort', end);
  try {
    return await answer.promise;
  } finally {
    clearTimeout(timer);
    client.close();
  }
}

function tcpClient({ host, port, size = 0, source }: Ask, answer: PromiseWithResolvers<string>) {
  const socket = connect({ host, port, localAddress: source }).on('error', answer.reject);
  let text = '';
  const block = Buffer.alloc(Math.min(size, 1 << 20));
  for (let left = size; left > 0; left -= block.length) socket.write(block.subarray(0, left));
  if (size > 0) socket.end();
  socket.on('data', (chunk) => (text += chunk.toString())).on('end', () => answer.resolve(text));
  return { isConnected: () => !socket.connecting, close: () => void socket.destroy() };
}

function udpClient({ host, port, size = 1, source, sourcePort = 0 }: Ask, answer: PromiseWithResolvers<string>) {
  const socket = createSocket(socketType(host), (message) => answer.resolve(message.toString().trimEnd()));
  let timer: NodeJS.Timeout | undefined;
  const send = (): void => {
    socket.send(Buffer.alloc(size));
    // A datagram can be lost, for example while the kernel resolves the address of a neighbour.
    timer = setTimeout(send, resendMs);
  };
  socket.on('error', answer.reject).on('connect', send);
  // The socket is connected, so that an ICMP rejection causes an error.
  socket.bind(sourcePort, source, () => socket.connect(port, host));
  return { isConnected: () => false, close: () => void socket.close(() => clearTimeout(timer)) };
}

async function askFirst(host: string, port: number): Promise<void> {
  let answered = 0;
  for (let turn = 0; turn < firstTries; turn++)
    await ask({ do: 'ask', protocol: 'tcp', host, port, timeoutMs: 200 }).then(
      () => answered++,
      () => undefined,
    );
  process.stdout.write(`first: ${answered} of ${firstTries}\n`);
}

async function talk({ name, host, port, timeoutMs }: Extract<Order, { do: 'talk' }>): Promise<string> {
  const socket = talks.get(name) ?? connect({ host, port }).on('error', () => talks.delete(name));
  talks.set(name, socket);
  socket.write('?');
  return String((await once(socket, 'data', { signal: AbortSignal.timeout(timeoutMs) }))[0]);
}

/** Sends datagrams there and back, one after another. Returns the times in microseconds as JSON. */
async function pingPong({ host, port, rounds }: Extract<Order, { do: 'pingPong' }>): Promise<string> {
  const socket = createSocket(socketType(host));
  const times: number[] = [];
  while (times.length < rounds) {
    const sentMs = performance.now();
    socket.send('?', port, host);
    await once(socket, 'message');
    times.push((performance.now() - sentMs) * 1_000);
  }
  socket.close();
  return JSON.stringify(times);
}

function http({ url, timeoutMs, method = 'GET', body = '' }: Extract<Order, { do: 'http' }>): Promise<string> {
  return new Promise((resolveText, reject) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const asked = request(url, { method, signal, agent: false }, (response) => {
      read(response).then((text) => resolveText(`${response.statusCode} ${text}`), reject);
    });
    asked.on('error', reject);
    asked.end(body);
  });
}

async function resolve({ type, name, server }: Extract<Order, { do: 'resolve' }>): Promise<string> {
  const resolver = new Resolver({ timeout: 2_000, tries: 2 });
  if (server !== undefined) resolver.setServers([server]);
  const found = type === 'PTR' ? await resolver.reverse(name) : ((await resolver.resolve(name, type)) as unknown[]);
  return JSON.stringify(found);
}

function serve({ protocol, port, name = self, kind }: Serve): Promise<unknown> {
  const reply = (client: string | undefined, bytes: number): string =>
    kind === 'counting' ? `${addressOf(client)} ${bytes}` : `${name} ${addressOf(client)}`;
  if (protocol === 'udp') {
    // The reply is as large as the request, so that it tests the MTU of the way back.
    const server = createSocket(socketType(listenAddress), ({ length }, from) => {
      server.send(reply(from.address, length).padEnd(length), from.port, from.address);
    });
    return new Promise<void>((done, reject) => server.on('error', reject).bind(port, listenAddress, done));
  }
  const server = createServer({ allowHalfOpen: kind === 'counting' }, (socket) => {
    const end = (): void => void socket.end(reply(socket.remoteAddress, socket.bytesRead));
    socket.on('error', () => socket.destroy());
    if (kind === 'lasting') socket.on('data', () => socket.write(name));
    else if (kind === 'counting') socket.resume().on('end', end);
    else end();
  });
  return once(server.listen(port, listenAddress), 'listening');
}

async function read(stream: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of stream.setEncoding('utf8') as AsyncIterable<string>) {
    text += chunk;
    if (text.length > maxBody) throw new Error('too long');
  }
  return text;
}

function socketType(address: string): 'udp4' | 'udp6' {
  return address.includes(':') ? 'udp6' : 'udp4';
}

function addressOf(address: string | undefined): string {
  return (address ?? '').replace(/^::ffff:/, '');
}

const control = createHttpServer((asked, answer) => {
  if (asked.url === '/do') {
    read(asked)
      .then((text) => Promise.all((JSON.parse(text) as Order[]).map(carryOut).map(outcome)))
      .then(
        (outcomes) => answer.end(JSON.stringify(outcomes)),
        (error: unknown) => answer.writeHead(400).end(String(error)),
      );
  } else if (asked.url === '/ready') answer.writeHead(ready ? 200 : 503).end();
  else answer.end(`${self} ${addressOf(asked.socket.remoteAddress)}`);
});
// Finish running requests, but end before the grace period of the pod.
process.on('SIGTERM', () => {
  control.close(() => process.exit());
  control.closeIdleConnections();
  setTimeout(() => process.exit(), 1_000).unref();
});
const [place = '8080', ...wanted] = process.argv.slice(2);
for (const words of wanted.map((each) => each.split(':')))
  if (words[0] === 'first') await askFirst(words[1] as string, Number(words[2]));
  else await carryOut({ do: 'serve', protocol: words[0] as Protocol, port: Number(words[1]) });
if (/^\d+$/.test(place)) control.listen(Number(place), listenAddress, () => process.stdout.write('serving\n'));
// The client reuses its connections, and would lose an order on one that is just being closed.
else control.listen(place).keepAliveTimeout = 0;
