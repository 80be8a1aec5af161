import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { lookup } from 'node:dns/promises';
import { createServer as createHttpServer, request, type IncomingMessage } from 'node:http';
import { connect, createServer } from 'node:net';
import { hostname } from 'node:os';

/**
 * An agent in a pod or on a host. It listens on ports, and connects to others when `POST /do` sends a list of orders.
 * Over HTTP, TCP and UDP, it answers each client with "<its name> <address of the client>".
 *
 * node peer.ts CONTROL [tcp:PORT|udp:PORT|first:HOST:PORT...]. CONTROL is a port or the path of a Unix socket, and
 * $NAME the name. With `first`, it connects to an address before it does anything else, and logs how many attempts
 * succeeded. With LISTEN=:: it serves both IP families.
 */
export type Order =
  | { do: 'ask'; protocol: Protocol; host: string; port: number; timeoutMs: number; sourcePort?: number }
  | { do: 'serve'; protocol: Protocol; port: number; name?: string }
  | { do: 'http'; url: string; timeoutMs: number; method?: string; body?: string }
  | { do: 'lookup'; name: string }
  | { do: 'resolve'; type: 'A' | 'AAAA' | 'SRV' | 'PTR' | 'CNAME'; name: string; server?: string }
  | { do: 'ready'; ready: boolean };
export type Protocol = 'tcp' | 'udp';
export type Outcome = { reply: string } | { error: string };

const maxBody = 1 << 22;
const firstTries = 15;
const self = process.env['NAME'] ?? hostname();
const listenAddress = process.env['LISTEN'] ?? '0.0.0.0';
let ready = true;

function outcome(order: Order): Promise<Outcome> {
  return carryOut(order).then(
    (reply) => ({ reply }),
    (error: NodeJS.ErrnoException) => ({ error: error.code ?? error.message }),
  );
}

async function carryOut(order: Order): Promise<string> {
  switch (order.do) {
    case 'ask':
      return order.protocol === 'tcp' ? askTcp(order) : askUdp(order);
    case 'serve':
      await serve(order.protocol, order.port, order.name ?? self);
      return 'serving';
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

type Ask = Extract<Order, { do: 'ask' }>;

function askTcp({ host, port, timeoutMs }: Ask): Promise<string> {
  return new Promise((resolveText, reject) => {
    const socket = connect({ host, port });
    let text = '';
    const timer = setTimeout(() => socket.destroy(new Error('timeout')), timeoutMs);
    socket.on('data', (chunk) => (text += chunk.toString()));
    socket.on('end', () => resolveText(text));
    socket.on('error', reject);
    socket.on('close', () => clearTimeout(timer));
  });
}

async function askFirst(host: string, port: number): Promise<void> {
  let answered = 0;
  for (let turn = 0; turn < firstTries; turn++)
    await askTcp({ do: 'ask', protocol: 'tcp', host, port, timeoutMs: 200 }).then(
      () => answered++,
      () => undefined,
    );
  process.stdout.write(`first: ${answered} of ${firstTries}\n`);
}

function askUdp({ host, port, timeoutMs, sourcePort }: Ask): Promise<string> {
  return new Promise((resolveText, reject) => {
    const socket = createSocket(socketType(host));
    const done = (settle: () => void): void => {
      clearTimeout(timer);
      socket.close();
      settle();
    };
    const timer = setTimeout(() => done(() => reject(new Error('timeout'))), timeoutMs);
    socket.on('message', (message) => done(() => resolveText(message.toString())));
    socket.on('error', (error) => done(() => reject(error)));
    // The socket is connected, so that an ICMP rejection causes an error.
    socket.bind(sourcePort ?? 0, () => socket.connect(port, host, () => socket.send('?')));
  });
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

function serve(protocol: Protocol, port: number, name: string): Promise<void> {
  return new Promise((done, reject) => {
    if (protocol === 'tcp') {
      const server = createServer((socket) => {
        socket.on('error', () => socket.destroy());
        socket.end(`${name} ${addressOf(socket.remoteAddress)}`);
      });
      server.on('error', reject);
      server.listen(port, listenAddress, done);
    } else {
      const server = createSocket(socketType(listenAddress), (_message, from) => {
        server.send(`${name} ${addressOf(from.address)}`, from.port, from.address);
      });
      server.on('error', reject);
      server.bind(port, listenAddress, done);
    }
  });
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
      .then((text) => Promise.all((JSON.parse(text) as Order[]).map(outcome)))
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
  else await serve(words[0] as Protocol, Number(words[1]), self);
control.listen(/^\d+$/.test(place) ? { port: Number(place), host: listenAddress } : { path: place }, () =>
  process.stdout.write('serving\n'),
);
