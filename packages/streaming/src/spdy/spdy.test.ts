import { deflateSync, constants, createDeflate } from 'node:zlib';
import { duplexPair, type Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { once } from 'node:events';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { SpdyConnection, type SpdyStream } from './connection.ts';
import { headerDictionary } from './dictionary.ts';
import { controlFrame, frameType, SpdyError } from './frames.ts';
import { HeaderReader, HeaderWriter } from './header-block.ts';
import { SpdySession, type SpdyEvent } from './session.ts';
import { cases } from '@wherry/harness/cases';

/**
 * Compresses header blocks like Go's SPDY framer: one zlib stream with the dictionary, and a sync flush after each
 * block.
 */
function goBlocks(list: Record<string, string>[]): Promise<Buffer[]> {
  const deflater = createDeflate({ dictionary: headerDictionary });
  const blocks: Buffer[] = [];
  let block: Buffer[] = [];
  deflater.on('data', (chunk: Buffer) => block.push(chunk));
  return list.reduce<Promise<Buffer[]>>(async (before, headers) => {
    await before;
    deflater.write(plain(headers));
    await new Promise<void>((resolve) => deflater.flush(constants.Z_SYNC_FLUSH, resolve));
    blocks.push(Buffer.concat(block));
    block = [];
    return blocks;
  }, Promise.resolve(blocks));
}

function plain(headers: Record<string, string>): Buffer {
  const words = Object.entries(headers).flat();
  const parts = [Buffer.alloc(4)];
  parts[0]!.writeUInt32BE(words.length / 2);
  for (const uint32 of words) {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(Buffer.byteLength(uint32));
    parts.push(length, Buffer.from(uint32));
  }
  return Buffer.concat(parts);
}

const someHeaders = fc.dictionary(fc.stringMatching(/^[a-z][a-z0-9-]{0,12}$/), fc.string({ maxLength: 40 }), {
  maxKeys: 6,
  noNullPrototype: true,
});

test('header blocks from one zlib stream with the dictionary are decompressed one by one', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(someHeaders, { minLength: 1, maxLength: 8 }), async (list) => {
      const reader = new HeaderReader();
      for (const [i, block] of (await goBlocks(list)).entries()) expect({ ...reader.read(block) }).toEqual(list[i]);
    }),
    { numRuns: 40 },
  );
});

test('written header blocks can be read again', () => {
  fc.assert(
    fc.property(fc.array(someHeaders, { maxLength: 8 }), (list) => {
      const writer = new HeaderWriter();
      const reader = new HeaderReader();
      for (const headers of list) expect({ ...reader.read(writer.write(headers)) }).toEqual(headers);
    }),
  );
});

test('a header can have the name __proto__', () => {
  const headers = new HeaderReader().read(new HeaderWriter().write(JSON.parse('{"__proto__":"x"}') as object as never));
  expect(Object.keys(headers)).toEqual(['__proto__']);
  expect(({} as { x?: unknown }).x).toBeUndefined();
});

test('a header block that decompresses to too much data is rejected', () => {
  const bomb = deflateSync(Buffer.alloc(10 << 20), { finishFlush: constants.Z_SYNC_FLUSH });
  expect(() => new HeaderReader().read(bomb)).toThrow(SpdyError);
});

function events(session: SpdySession, bytes: Buffer, cuts: number[]): unknown[] {
  const seen: SpdyEvent[] = [];
  let from = 0;
  for (const to of [...cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b), bytes.length]) {
    seen.push(...session.receive(bytes.subarray(from, to)));
    from = to;
  }
  // Consecutive data events are merged, because their number depends on the chunk boundaries.
  const merged: unknown[] = [];
  for (const event of seen) {
    const last = merged.at(-1) as SpdyEvent | undefined;
    if (event.type === 'data' && last?.type === 'data' && last.id === event.id)
      merged[merged.length - 1] = { ...last, data: Buffer.concat([last.data, event.data]) };
    else merged.push(event);
  }
  return merged;
}

test('the events do not depend on chunk boundaries', () => {
  const peer = new SpdySession('client');
  const bytes: Buffer[] = [];
  for (const streamtype of ['error', 'stdin', 'stdout']) bytes.push(peer.open({ streamtype }).bytes);
  bytes.push(peer.data(3, 5, false)!, Buffer.from('hello'), peer.ping(7), peer.data(3, 0, true)!, peer.reset(5, 5)!);
  const whole = Buffer.concat(bytes);
  const expected = events(new SpdySession('server'), whole, []);
  expect(expected.map((event) => (event as SpdyEvent).type)).toEqual([
    'open',
    'open',
    'open',
    'data',
    'send',
    'end',
    'reset',
  ]);
  fc.assert(
    fc.property(fc.array(fc.nat(), { maxLength: 12 }), (cuts) => {
      expect(events(new SpdySession('server'), whole, cuts)).toEqual(expected);
    }),
  );
});

test('invalid data never causes another exception than SpdyError', () => {
  const frame = fc
    .tuple(fc.constantFrom(...Object.values(frameType)), fc.nat(255), fc.uint8Array({ maxLength: 40 }))
    .map(([type, flags, payload]) => controlFrame(type, flags, Buffer.from(payload)));
  const noise = fc.uint8Array({ maxLength: 60 }).map((bytes) => Buffer.from(bytes));
  fc.assert(
    fc.property(fc.array(fc.oneof(frame, noise), { maxLength: 20 }), (chunks) => {
      const session = new SpdySession('server');
      try {
        for (const chunk of chunks) for (const event of session.receive(chunk)) expect(event.type).toBeTypeOf('string');
      } catch (error) {
        expect(error).toBeInstanceOf(SpdyError);
      }
    }),
    { numRuns: cases(500) },
  );
});

test('a peer cannot open too many streams, reuse a number, or use numbers of this side', () => {
  const peer = new SpdySession('client');
  const server = new SpdySession('server');
  const opened = Array.from({ length: 2_000 }, () => peer.open({}).bytes);
  expect([...server.receive(Buffer.concat(opened))].filter(({ type }) => type === 'open')).toHaveLength(2_000);
  const headers = new HeaderWriter();
  const fresh = new SpdySession('server');
  const syn = (id: number) => controlFrame(frameType.synStream, 0, id, 0, Buffer.alloc(2), headers.write({}));
  const types = (id: number) => [...fresh.receive(syn(id))].map(({ type }) => type);
  expect([types(1), types(1), types(2), types(0), types(3)]).toEqual([
    ['open'],
    ['send'],
    ['send'],
    ['send'],
    ['open'],
  ]);
});

function pair(onStream: (stream: SpdyStream) => void): { client: SpdyConnection; wires: [Duplex, Duplex] } {
  const wires = duplexPair();
  new SpdyConnection('server', wires[1], onStream);
  return { client: new SpdyConnection('client', wires[0]), wires };
}

test('streams carry data in both directions, which end independently', async () => {
  const { client } = pair((stream) => {
    void text(stream).then((said) => stream.end(`${stream.headers['streamtype']}: ${said}`));
  });
  const long = 'x'.repeat(300_000);
  const streams = await Promise.all(['a', 'b'].map((streamtype) => client.open({ streamtype })));
  for (const stream of streams) stream.end(long);
  expect(await Promise.all(streams.map((stream) => text(stream)))).toEqual([`a: ${long}`, `b: ${long}`]);
  expect(client.streamCount).toBe(0);
});

test('a slow reader slows down the writer', async () => {
  let slow: SpdyStream | undefined;
  const { client } = pair((stream) => (slow = stream));
  const stream = await client.open({});
  let written = 0;
  const piece = Buffer.alloc(64 * 1024);
  for (let i = 0; i < 100 && stream.write(piece); i++) {
    written += piece.length;
    await new Promise((resolve) => setImmediate(resolve));
  }
  for (let i = 0; i < 50; i++) {
    stream.write(piece);
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(written + 50 * piece.length).toBeGreaterThan(3_000_000);
  expect(slow!.readableLength).toBeLessThan(1_000_000);
  stream.end();
  let read = 0;
  for await (const chunk of slow as AsyncIterable<Buffer>) read += chunk.length;
  expect(read).toBeGreaterThan(3_000_000);
});

test('a reset closes a stream on both sides and does not affect others', async () => {
  const seen: SpdyStream[] = [];
  const { client } = pair((stream) => seen.push(stream));
  const [first, second] = await Promise.all([client.open({}), client.open({})]);
  first.resume();
  seen[0]!.destroy();
  await once(first, 'close');
  seen[1]!.write('still here');
  const [said] = (await once(second, 'data')) as [Buffer];
  expect(said.toString()).toBe('still here');
});

test('all streams close with their connection', async () => {
  const { client, wires } = pair(() => undefined);
  const stream = await client.open({});
  const closed = once(stream, 'close');
  wires[1].destroy();
  wires[0].destroy();
  await closed;
  expect(client.closed).toBe(true);
});

test('data that was received completely can be read after the connection is lost', async () => {
  const { client, wires } = pair((stream) => {
    stream.resume();
    stream.end('y'.repeat(100_000), () => wires[1].end());
  });
  const stream = await client.open({});
  if (!wires[0].closed) await once(wires[0], 'close');
  expect((await text(stream)).length).toBe(100_000);
});

test.each(['before', 'after'])('a half-closed stream that is read %s the connection is lost closes', async (when) => {
  const accepted = Promise.withResolvers<SpdyStream>();
  const { client, wires } = pair(accepted.resolve);
  const sent = await client.open({});
  await once(sent.end('all'), 'finish');
  const stream = await accepted.promise;
  if (when === 'before') await once(stream.resume(), 'end');
  await once(wires[1].destroy(), 'close');
  if (when === 'after') await once(stream.resume(), 'end');
  expect(stream.destroyed).toBe(true);
});

test('a client can read the data that the server has sent before it reset the stream', async () => {
  const { client, wires } = pair((stream) => stream.end('y'.repeat(100_000), () => stream.destroy()));
  const sentByClient = vi.spyOn(wires[0], 'write');
  const stream = await client.open({});
  // The reply to the second stream arrives after the reset of the first.
  await new Promise((resolve) => setImmediate(resolve));
  await client.open({});
  expect((await text(stream)).length).toBe(100_000);
  expect(sentByClient, 'no window updates').toHaveBeenCalledTimes(2);
});
