import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { decode } from 'dns-packet';
import { afterEach, expect, test } from 'vitest';
import { clusterIndexFixture, opt, query, describeMessage, slice } from '../testing/dns-fixture.ts';
import type { UpstreamServer } from '../core/upstreams.ts';
import { fakeUpstream, type FakeUpstream } from '../testing/fake-upstream.ts';
import { Forwarder } from './forwarder.ts';
import { LoopProbe } from './loop-probe.ts';
import { Resolver, type ResponseInfo } from './resolver.ts';
import { listenTcp, type TcpLimits } from './tcp-server.ts';
import { listenUdp } from './udp-server.ts';

const index = clusterIndexFixture();
index.setSlice(
  slice(
    'bare',
    Array.from({ length: 300 }, (_, n) => ({ ip: `10.2.${n >> 8}.${n & 255}` })),
  ),
);
const zone = { domain: 'cluster.local', ttl: 30, pods: 'insecure', ownAddresses: [] } as const;
const host = '127.0.0.1';
const errors: Error[] = [];
const onError = (error: Error): number => errors.push(error);
let stack = new AsyncDisposableStack();
afterEach(async () => {
  await stack.disposeAsync();
  stack = new AsyncDisposableStack();
  expect(errors).toEqual([]);
});

interface StartOptions {
  readonly limits?: TcpLimits;
  /** Short only for upstream servers that never respond, because a slow machine delays the other responses too. */
  readonly attemptTimeoutMs?: number;
}

async function start(
  upstreams: readonly UpstreamServer[] = [],
  { limits, attemptTimeoutMs = 5_000 }: StartOptions = {},
) {
  const answered: ResponseInfo[] = [];
  const forwarder = new Forwarder({
    upstreams,
    maxConcurrent: 100,
    cacheSize: 100,
    cacheMaxTtl: 30,
    attemptTimeoutMs,
  });
  const probe = new LoopProbe(() => {
    forwarder.hasForwardingLoop = true;
  });
  const resolver = new Resolver({
    snapshot: index,
    zone,
    forwarder,
    random: () => 0,
    observe: (one) => answered.push(one),
    isLoopProbe: probe.isProbe,
  });
  return { port: await listenBoth(resolver, limits), answered, forwarder, probe };
}

/** Listens on a port that is free for both UDP and TCP. Other ports are tried if another program uses the TCP port. */
async function listenBoth(resolver: Resolver, limits: TcpLimits | undefined, triesLeft = 10): Promise<number> {
  const udp = await listenUdp(resolver, { host, port: 0, onError });
  try {
    stack.use(await listenTcp(resolver, { host, port: udp.port, onError }, limits));
  } catch (error) {
    await udp[Symbol.asyncDispose]();
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE' || triesLeft === 0) throw error;
    return listenBoth(resolver, limits, triesLeft - 1);
  }
  stack.use(udp);
  return udp.port;
}

async function upstreamOf(answer: Parameters<typeof fakeUpstream>[0]): Promise<FakeUpstream> {
  return stack.use(await fakeUpstream(answer));
}

async function askUdp(port: number, message: Buffer): Promise<Buffer> {
  const socket = createSocket('udp4');
  stack.defer(() => void socket.close());
  socket.send(message, port, host);
  const [answer] = (await once(socket, 'message')) as [Buffer];
  return answer;
}
function connectTcp(port: number): Socket {
  const socket = connect({ host, port });
  stack.defer(() => void socket.destroy());
  return socket;
}
const framed = (message: Buffer): Buffer =>
  Buffer.concat([Buffer.of(message.length >> 8, message.length & 255), message]);
async function receive(socket: Socket, count: number): Promise<Buffer[]> {
  const messages: Buffer[] = [];
  let bytes = Buffer.alloc(0);
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    bytes = Buffer.concat([bytes, chunk as Buffer]);
    while (bytes.length >= 2 && bytes.length >= bytes.readUInt16BE(0) + 2) {
      messages.push(bytes.subarray(2, bytes.readUInt16BE(0) + 2));
      bytes = bytes.subarray(bytes.readUInt16BE(0) + 2);
    }
    if (messages.length >= count) break;
  }
  return messages;
}

test('limits UDP responses to the size that the client accepts, and sends the whole answer over TCP', async () => {
  const { port } = await start();
  const name = 'bare.ns.svc.cluster.local';
  const small = await askUdp(port, query(name, 'A'));
  expect(describeMessage(small)).toMatchObject({ tc: true, aa: true });
  expect(small.length).toBeLessThanOrEqual(512);
  const larger = await askUdp(port, query(name, 'A', opt(1_232)));
  expect(describeMessage(larger).answers).toHaveLength(73);
  expect((await askUdp(port, query(name, 'A', opt(65_535)))).length).toBeLessThanOrEqual(4_096);
  const socket = connectTcp(port);
  socket.write(framed(query(name, 'A')));
  const [whole] = await receive(socket, 1);
  expect(describeMessage(whole!)).toMatchObject({ tc: false, answers: { length: 300 } });
});

test('answers many questions on one TCP connection, also when it is half-closed', async () => {
  const { port } = await start();
  const socket = connectTcp(port);
  const all = Buffer.concat(
    Array.from({ length: 50 }, (_, id) => framed(query('web.ns.svc.cluster.local', 'A', { id }))),
  );
  socket.write(all.subarray(0, 1));
  socket.write(all.subarray(1, 700));
  socket.end(all.subarray(700));
  const answers = await receive(socket, 50);
  expect(answers.map((answer) => answer.readUInt16BE(0))).toEqual(Array.from({ length: 50 }, (_, id) => id));
});

test('closes TCP connections that are idle or send invalid data', async () => {
  const { port } = await start([], { limits: { maxConnections: 2, idleMs: 50, maxPendingQuestions: 2 } });
  const idle = connectTcp(port);
  idle.write(Buffer.of(0, 40, 1));
  idle.resume();
  await once(idle, 'close');
  const invalidClient = connectTcp(port);
  invalidClient.resume();
  invalidClient.write(framed(Buffer.alloc(3)));
  await once(invalidClient, 'close');
});

test('forwards questions for other names and caches the responses', async () => {
  const upstream = await upstreamOf(() => ({
    answers: [{ name: 'www.example', type: 'A', ttl: 60, data: '1.2.3.4' }],
  }));
  const { port, answered } = await start([upstream.address]);
  for (const name of ['www.example', 'wWw.example']) {
    const answer = await askUdp(port, query(name, 'A'));
    expect(decode(answer).questions).toMatchObject([{ name }]);
    expect(describeMessage(answer)).toMatchObject({ aa: false, answers: ['www.example 60 A 1.2.3.4'] });
  }
  expect(upstream.receivedQuestions).toEqual(['udp www.example']);
  expect(answered).toMatchObject([{ zone: '.', type: 'A', rcode: 'NOERROR', protocol: 'udp' }, { zone: '.' }]);
});

test('resolves an external ExternalName, with the response code of its target', async () => {
  const upstream = await upstreamOf(({ questions }) => ({
    answers: [
      { name: questions![0]!.name, type: 'CNAME', ttl: 9, data: 'cdn.example.com' },
      { name: 'cdn.example.com', type: 'A', ttl: 8, data: '1.2.3.4' },
    ],
  }));
  const { port } = await start([upstream.address]);
  expect(describeMessage(await askUdp(port, query('out.ns.svc.cluster.local', 'A')))).toMatchObject({
    rcode: 'NOERROR',
    answers: [
      'out.ns.svc.cluster.local 30 CNAME www.example.com',
      'www.example.com 9 CNAME cdn.example.com',
      'cdn.example.com 8 A 1.2.3.4',
    ],
  });
  const serverWithoutUpstreams = await start();
  expect(
    describeMessage(await askUdp(serverWithoutUpstreams.port, query('out.ns.svc.cluster.local', 'A'))),
  ).toMatchObject({
    rcode: 'SERVFAIL',
    answers: { length: 1 },
  });
});

test('answers for cluster names while upstream servers do not respond', async () => {
  const silent = await upstreamOf(() => 'silence');
  const { port } = await start([silent.address], { attemptTimeoutMs: 100 });
  const waiting = askUdp(port, query('www.example', 'A'));
  expect(describeMessage(await askUdp(port, query('web.ns.svc.cluster.local', 'A'))).answers).toHaveLength(1);
  expect(describeMessage(await waiting).rcode).toBe('SERVFAIL');
});

test('detects a forwarding loop and stops forwarding', async () => {
  let serverPort = 0;
  const loopingUpstream = await upstreamOf((question) => {
    const { name, type } = question.questions![0]!;
    void askUdp(serverPort, query(name, type));
    return 'silence';
  });
  const { port, forwarder, probe } = await start([loopingUpstream.address], { attemptTimeoutMs: 100 });
  serverPort = port;
  await probe.run(forwarder);
  expect(forwarder.hasForwardingLoop).toBe(true);
  expect(describeMessage(await askUdp(port, query('www.example', 'A'))).rcode).toBe('SERVFAIL');
  expect(loopingUpstream.receivedQuestions.every((question) => !question.includes('example'))).toBe(true);
});

test('still answers after receiving invalid UDP messages', async () => {
  const { port } = await start();
  const socket = createSocket('udp4');
  stack.defer(() => void socket.close());
  const validQuery = query('web.ns.svc.cluster.local', 'A');
  for (let seed = 1; seed < 500; seed++) {
    const bytes = Buffer.from(validQuery);
    for (let change = 0; change < 4; change++)
      bytes[(seed * 31 + change * 7) % bytes.length] = (seed * 17 + change * 101) & 255;
    socket.send(bytes.subarray(0, (seed * 13) % (bytes.length + 1)), port, host);
  }
  expect(describeMessage(await askUdp(port, validQuery)).answers).toEqual(['web.ns.svc.cluster.local 30 A 10.96.0.1']);
});
