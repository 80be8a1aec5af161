import type { ServiceError } from '@grpc/grpc-js';
import { connect, createServer, type Socket } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { until } from '@wherry/harness/wait';
import type { Message, NodeId } from '../core/types.ts';
import { MemoryDataDirectory } from '../disk/memory-data-directory.ts';
import type { TransportReceiver } from '../runner/types.ts';
import { makeCertificates } from '../testing/certificates.ts';
import { applied, leaderOf, openMember, propose, type TestMember } from '../testing/members.ts';
import { fetchMembers } from './peer-calls.ts';
import { encodeMessages } from './message-codec.ts';
import { connectToPeer } from './peer-connection.ts';
import { GrpcTransport, type GrpcTransportOptions } from './grpc-transport.ts';
import { callMetadata } from './peer-stream.ts';

import { identitySerializer, rpcPaths } from './peer-service.ts';

const { member: tls, client: clientTls } = makeCertificates();
const open: { close(): Promise<void> }[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map((one) => one.close()));
});

interface Node {
  transport: GrpcTransport;
  received: Message[];
  snapshots: { message: Message; text: string }[];
  unreachable: NodeId[];
  log: [event: string, fields: Record<string, unknown>][];
  url: string;
}

async function node(
  id: NodeId,
  options: Partial<GrpcTransportOptions> = {},
  receiver: Partial<TransportReceiver> = {},
): Promise<Node> {
  const log: Node['log'] = [];
  const note = (fields: object, event: string) => void log.push([event, fields as Record<string, unknown>]);
  const transport = new GrpcTransport({
    id,
    clusterId: 'c1',
    listen: '127.0.0.1:0',
    tls,
    log: { info: note, warn: note, error: note },
    ...options,
  });
  const one: Node = { transport, received: [], snapshots: [], unreachable: [], log, url: '' };
  await transport.start({
    onMessages: (messages) => void one.received.push(...messages),
    onSnapshot: async (message, chunks) => {
      const all: Uint8Array[] = [];
      for await (const chunk of chunks) all.push(chunk);
      one.snapshots.push({ message, text: Buffer.concat(all).toString() });
    },
    onUnreachable: (peer) => void one.unreachable.push(peer),
    onRemoved: () => note({}, 'removed'),
    ...receiver,
  });
  open.push(transport);
  one.url = `${options.tls === undefined && 'tls' in options ? 'http' : 'https'}://127.0.0.1:${transport.port}`;
  return one;
}

function introduce(...nodes: Node[]): void {
  const peers = new Map(nodes.map(({ url }, i) => [i + 1, [url]]));
  for (const { transport } of nodes) transport.setPeers(peers, []);
}

function heartbeat(from: NodeId, to: NodeId, context: number): Message {
  return { type: 'heartbeat', from, to, term: 1, commit: 0, context };
}

function snapshotMessage(from: NodeId, to: NodeId): Message & { type: 'snapshot' } {
  const configuration = { voters: [1, 2], learners: [] };
  return { type: 'snapshot', from, to, term: 1, metadata: { index: 5, term: 1, timeMs: 1.5, configuration } };
}

async function arrives(at: Node, message: Message, send: () => void): Promise<void> {
  await until(
    () => at.log,
    () => {
      send();
      return at.received.some((one) => JSON.stringify(one) === JSON.stringify(message));
    },
  );
}

describe('the gRPC transport', () => {
  test('delivers messages in both directions, in order', async () => {
    const [a, b] = [await node(1), await node(2)];
    introduce(a, b);
    await arrives(b, heartbeat(1, 2, 0), () => a.transport.send([heartbeat(1, 2, 0)]));
    await arrives(a, heartbeat(2, 1, 0), () => b.transport.send([heartbeat(2, 1, 0)]));
    b.received.length = 0;
    const messages = Array.from({ length: 3000 }, (_, i) => heartbeat(1, 2, i + 1));
    for (let i = 0; i < 3000; i += 100) a.transport.send(messages.slice(i, i + 100));
    await until(
      () => b.received.length,
      () => b.received.at(-1)?.type === 'heartbeat' && b.received.length >= 3000,
    );
    expect(b.received.slice(-3000)).toEqual(messages);
  });

  test('reports its traffic, and how long a member takes to answer', async () => {
    const seen = new Map<string, number>();
    const note = (what: string) => (peer: NodeId, value: number) => void seen.set(`${what} ${peer}`, value);
    const observer = {
      sent: note('sent'),
      received: note('received'),
      answered: note('answered'),
      sendFailed: (peer: NodeId) => void seen.set(`failed ${peer}`, 1),
      receiveFailed: () => undefined,
    };
    const [a, b] = [await node(1, { observer }), await node(2)];
    introduce(a, b);
    const reply: Message = { type: 'heartbeatReply', from: 2, to: 1, term: 1, context: 0 };
    await arrives(b, heartbeat(1, 2, 0), () => a.transport.send([heartbeat(1, 2, 0)]));
    await arrives(a, reply, () => b.transport.send([reply]));
    for (const what of ['sent 2', 'received 2', 'answered 2']) expect(seen.get(what)).toBeGreaterThan(0);
    await b.transport.close();
    await until(
      () => a.log,
      () => seen.has('failed 2'),
    );
  });

  test('delivers entries of many MiB', async () => {
    const [a, b] = [await node(1), await node(2)];
    introduce(a, b);
    const data = Buffer.alloc(9 << 20, 'x');
    const entries = [{ term: 1, index: 1, timeMs: 0.25, type: 'normal' as const, data }];
    const append: Message = { type: 'append', from: 1, to: 2, term: 1, prevIndex: 0, prevTerm: 0, entries, commit: 0 };
    await arrives(b, heartbeat(1, 2, 0), () => a.transport.send([heartbeat(1, 2, 0)]));
    a.transport.send([append, append]);
    await until(
      () => b.received.length,
      () => b.received.filter(({ type }) => type === 'append').length === 2,
    );
    const last = b.received.at(-1) as Message & { type: 'append' };
    expect(data.equals(last.entries[0]?.data as Buffer)).toBe(true);
  });

  test('reconnects to a member, and reports it as unreachable until then', async () => {
    const [a, b] = [await node(1), await node(2)];
    introduce(a, b);
    await arrives(b, heartbeat(1, 2, 0), () => a.transport.send([heartbeat(1, 2, 0)]));
    await b.transport.close();
    await until(
      () => a.log,
      () => a.unreachable.includes(2),
    );
    const again = await node(2, { listen: `127.0.0.1:${b.transport.port}` });
    await arrives(again, heartbeat(1, 2, 7), () => a.transport.send([heartbeat(1, 2, 7)]));
  });

  test('tries all URLs of a member, and uses changed ones', async () => {
    const [a, b] = [await node(1), await node(2)];
    a.transport.setPeers(new Map([[2, ['https://127.0.0.1:9', b.url]]]), []);
    await arrives(b, heartbeat(1, 2, 0), () => a.transport.send([heartbeat(1, 2, 0)]));
    const moved = await node(2);
    a.transport.setPeers(new Map([[2, [moved.url]]]), []);
    await arrives(moved, heartbeat(1, 2, 1), () => a.transport.send([heartbeat(1, 2, 1)]));
  });

  test.each<[string, Partial<GrpcTransportOptions>, NodeId, RegExp]>([
    ['of another cluster', { clusterId: 'c2' }, 3, /cluster c1, not of c2/],
    ['whose certificate is not a server certificate', { tls: clientTls }, 3, /certificate is not a server certificate/],
  ])('refuses a peer %s, and both sides log the reason', async (_, options, id, reason) => {
    const a = await node(1);
    const stranger = await node(id, options);
    stranger.transport.setPeers(new Map([[1, [a.url]]]), []);
    const logged = (log: Node['log'], event: string) =>
      log.some(([name, { reason: loggedReason }]) => name === event && reason.test(String(loggedReason)));
    await until(
      () => [a.log, stranger.log],
      () => logged(a.log, 'rejected peer') && logged(stranger.log, 'cannot reach peer'),
    );
    stranger.transport.send([heartbeat(id, 1, 1)]);
    await expect(stranger.transport.sendSnapshot(snapshotMessage(id, 1), chunks('x'))).rejects.toThrow(reason);
    expect([a.received, a.snapshots]).toEqual([[], []]);
  });

  test('refuses a peer that expects another member at this address', async () => {
    const [a, b] = [await node(1), await node(2)];
    b.transport.setPeers(new Map([[3, [a.url]]]), []);
    await until(
      () => b.log,
      () => b.log.some(([, { reason }]) => /this is member 1, not 3/.test(String(reason))),
    );
  });

  test('refuses a peer whose certificate has another CA, in both directions', async () => {
    const a = await node(1, { members: () => Buffer.of(1) });
    const other = makeCertificates().member;
    await expect(fetchMembers(a.url, { ...other, ca: tls.ca })).rejects.toThrow();
    await expect(fetchMembers(a.url, { ...tls, ca: other.ca })).rejects.toThrow();
    expect(await fetchMembers(a.url, tls)).toEqual(Buffer.of(1));
    // The bundle can hold the certificate of the peer instead of its issuer.
    expect(await fetchMembers(a.url, { ...tls, ca: tls.cert })).toEqual(Buffer.of(1));
  });

  test('accepts a certificate only for its own address', async () => {
    const a = await node(1, { listen: '0.0.0.0:0', members: () => Buffer.of(1) });
    expect(await fetchMembers(a.url.replace('127.0.0.1', 'localhost'), tls)).toEqual(Buffer.of(1));
    await expect(fetchMembers(a.url.replace('127.0.0.1', '127.0.0.2'), tls)).rejects.toThrow(/127.0.0.2/);
  });

  test('disconnects a removed member and refuses it afterwards', async () => {
    const [a, b] = [await node(1), await node(2)];
    introduce(a, b);
    await arrives(a, heartbeat(2, 1, 0), () => b.transport.send([heartbeat(2, 1, 0)]));
    a.transport.setPeers(new Map([[1, [a.url]]]), [2]);
    await until(
      () => b.log,
      () =>
        b.log.some(([, { reason }]) => /member 2 was removed/.test(String(reason))) &&
        b.log.some(([event]) => event === 'removed'),
    );
    a.received.length = 0;
    b.transport.send([heartbeat(2, 1, 1)]);
    await until(
      () => a.log,
      () => a.log.some(([event]) => event === 'rejected peer'),
    );
    expect(a.received).toEqual([]);
  });

  test('replies to a member that is not in its configuration yet', async () => {
    const [a, b] = [await node(1), await node(2)];
    b.transport.setPeers(
      new Map([
        [1, [a.url]],
        [2, [b.url]],
      ]),
      [],
    );
    await arrives(a, heartbeat(2, 1, 0), () => b.transport.send([heartbeat(2, 1, 0)]));
    await arrives(b, heartbeat(1, 2, 0), () => a.transport.send([heartbeat(1, 2, 0)]));
  });

  test.each([
    ['garbage', () => Buffer.from('garbage')],
    ['nothing', () => Buffer.of()],
    ['messages of somebody else', () => encodeMessages([heartbeat(7, 1, 1)])],
    ['a snapshot without contents', () => encodeMessages([snapshotMessage(2, 1)])],
  ])('closes the stream of a peer that sends %s, and keeps working', async (_, bytes) => {
    const [a, b] = [await node(1), await node(2)];
    const client = connectToPeer(a.url, tls);
    const from = { id: 2, clusterId: 'c1', ownUrls: () => [] };
    const error = await new Promise<ServiceError | null>((resolve) => {
      const call = client.makeClientStreamRequest(
        rpcPaths.messages,
        identitySerializer,
        identitySerializer,
        callMetadata(from, 1),
        resolve,
      );
      call.write(bytes());
    });
    client.close();
    expect(error?.code).toBe(3);
    expect(a.received).toEqual([]);
    introduce(a, b);
    await arrives(a, heartbeat(2, 1, 0), () => b.transport.send([heartbeat(2, 1, 0)]));
  });

  test('sends a snapshot, and resolves when the receiver has stored it', async () => {
    const [a, b] = [await node(1), await node(2)];
    introduce(a, b);
    const text = 'snapshot '.repeat(400_000);
    await a.transport.sendSnapshot(snapshotMessage(1, 2), chunks(text, 3333));
    expect(b.snapshots.map(({ message }) => message)).toEqual([snapshotMessage(1, 2)]);
    expect(b.snapshots[0]?.text === text).toBe(true);
    await a.transport.sendSnapshot(snapshotMessage(1, 2), chunks('', 1));
    expect(b.snapshots[1]?.text).toBe('');
  });

  test('sends a snapshot only as fast as the receiver reads it', async () => {
    let given = 0;
    let taken = 0;
    let largestLead = 0;
    async function* source(): AsyncIterable<Uint8Array> {
      for (; given < 60; given++) yield Buffer.alloc(1 << 20);
    }
    const [a, b] = [
      await node(1),
      await node(
        2,
        {},
        {
          onSnapshot: async (_, chunks) => {
            for await (const chunk of chunks) {
              taken += chunk.length >> 20;
              largestLead = Math.max(largestLead, given - taken);
              await new Promise((resolve) => setTimeout(resolve, 1));
            }
          },
        },
      ),
    ];
    introduce(a, b);
    await a.transport.sendSnapshot(snapshotMessage(1, 2), source());
    expect(taken).toBe(60);
    expect(largestLead).toBeLessThan(50);
  });

  test('reports an error if the receiver refuses a snapshot, its source fails, or the transport is closed', async () => {
    const [a, b] = [
      await node(1),
      await node(2, {}, { onSnapshot: async () => Promise.reject(new Error('the disk is full')) }),
    ];
    introduce(a, b);
    await expect(a.transport.sendSnapshot(snapshotMessage(1, 2), chunks('x'.repeat(1e6)))).rejects.toThrow(
      'the disk is full',
    );
    let received: unknown;
    let begun = 0;
    const c = await node(
      3,
      {},
      {
        onSnapshot: async (_, contents) => {
          begun++;
          try {
            for await (const _ of contents);
            received = 'whole';
          } catch (error) {
            received = error;
            throw error;
          }
        },
      },
    );
    a.transport.setPeers(new Map([[3, [c.url]]]), []);
    async function* broken(): AsyncIterable<Uint8Array> {
      yield Buffer.alloc(2 << 20);
      throw new Error('cannot read');
    }
    await expect(a.transport.sendSnapshot(snapshotMessage(1, 3), broken())).rejects.toThrow('cannot read');
    await until(
      () => received,
      () => received instanceof Error,
    );
    async function* endless(): AsyncIterable<Uint8Array> {
      for (;;) yield Buffer.alloc(1 << 20);
    }
    received = undefined;
    const sending = expect(a.transport.sendSnapshot(snapshotMessage(1, 3), endless())).rejects.toThrow();
    await until(
      () => begun,
      () => begun === 2,
    );
    await a.transport.close();
    await sending;
    await until(
      () => received,
      () => received instanceof Error,
    );
    received = undefined;
    b.transport.setPeers(new Map([[3, [c.url]]]), []);
    const again = expect(b.transport.sendSnapshot(snapshotMessage(2, 3), endless())).rejects.toThrow();
    await until(
      () => begun,
      () => begun === 3,
    );
    await c.transport.close();
    await again;
    await until(
      () => received,
      () => received instanceof Error,
    );
  });

  test('is not blocked by a peer that reads nothing', async () => {
    const [a, b] = [await node(1), await node(2)];
    // A server that accepts connections but never responds, like a paused process.
    const sockets: Socket[] = [];
    const silent = createServer((socket) => void sockets.push(socket)).listen(0, '127.0.0.1');
    await new Promise((resolve) => silent.once('listening', resolve));
    const { port } = silent.address() as { port: number };
    a.transport.setPeers(
      new Map([
        [2, [b.url]],
        [3, [`https://127.0.0.1:${port}`]],
      ]),
      [],
    );
    const data = Buffer.alloc(1 << 20);
    const entries = [{ term: 1, index: 1, timeMs: 0, type: 'normal' as const, data }];
    for (let i = 0; i < 200; i++) {
      a.transport.send([
        { type: 'append', from: 1, to: 3, term: 1, prevIndex: 0, prevTerm: 0, entries, commit: 0 },
        heartbeat(1, 2, i),
      ]);
    }
    await arrives(b, heartbeat(1, 2, 999), () => a.transport.send([heartbeat(1, 2, 999)]));
    expect(a.unreachable).toContain(3);
    for (const socket of sockets) socket.destroy();
    silent.close();
  });

  test('closes connections without TLS', async () => {
    const a = await node(1);
    const socket = connect(a.transport.port, '127.0.0.1');
    socket.on('error', () => undefined);
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    await new Promise((resolve) => socket.once('close', resolve));
    expect(a.received).toEqual([]);
  });

  test('returns the member list of the application to a joining member', async () => {
    const a = await node(1, { members: async () => Buffer.from('everybody') });
    expect(Buffer.from(await fetchMembers(a.url, tls)).toString()).toBe('everybody');
    const b = await node(2);
    await expect(fetchMembers(b.url, tls)).rejects.toThrow('this member has no member list');
    await expect(fetchMembers(b.url.replace('https', 'http'), tls)).rejects.toThrow('does not begin with https://');
  });
});

describe('three members over gRPC with mTLS', () => {
  test('replicate, replace a leader that stops, and send a snapshot to a slow member', async () => {
    const voters = [1, 2, 3];
    const dataDirectories = voters.map(() => new MemoryDataDirectory());
    const silent = { info() {}, warn() {}, error() {} };
    const ports = [0, 0, 0];
    const transports: GrpcTransport[] = [];
    const members: TestMember[] = [];
    const meet = () => {
      const peers = new Map(voters.map((id, i) => [id, [`https://127.0.0.1:${ports[i]}`]]));
      for (const transport of transports) transport.setPeers(peers, []);
    };
    const start = async (i: number) => {
      const transport = new GrpcTransport({
        id: i + 1,
        clusterId: 'c',
        listen: `127.0.0.1:${ports[i]}`,
        tls,
        log: silent,
      });
      transports[i] = transport;
      const member = await openMember(i + 1, voters, dataDirectories[i] as MemoryDataDirectory, transport);
      members[i] = member;
      ports[i] = transport.port;
      meet();
      open.push(member.runner);
    };
    for (let i = 0; i < 3; i++) await start(i);
    const leader = await leaderOf(members);
    await Promise.all(members.map((member, m) => propose(member, `from ${m}`)));
    const gone = members.indexOf(leader);
    await leader.runner.close();
    const rest = members.filter((member) => member !== leader);
    const next = await leaderOf(rest);
    await propose(next, 'meanwhile');
    const many = Array.from({ length: 3000 }, (_, i) => `${i}`);
    for (let round = 0; Math.min(...rest.map(({ runner }) => runner.status().firstIndex)) < 1000; round++) {
      await propose(await leaderOf(rest), ...many.map((i) => `${round}.${i}`));
    }
    await start(gone);
    const back = members[gone] as TestMember;
    await propose(next, 'last');
    await applied(members, 'last');
    expect(back.runner.status().firstIndex).toBeGreaterThan(1000);
    expect(back.machine.items).toEqual(next.machine.items);
    await back.runner.readIndex();
  });
});

async function* chunks(text: string, size = 1000): AsyncIterable<Uint8Array> {
  const bytes = Buffer.from(text);
  for (let i = 0; i < bytes.length; i += size) yield bytes.subarray(i, i + size);
}
