import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { LineBuffer } from './line-buffer.ts';
import { LogFeed, skippedLines } from './log-feed.ts';

const time = (second) => `2026-12-24T06:27:0${second}.500000000Z`;
const line = (second) => `${time(second)} line ${second}`;

/** A feed whose connections send the given texts, one after another. Later connections stay open without lines. */
function feedOf(connections, options = {}) {
  const buffer = new LineBuffer({ lines: 3, characters: 10_000 });
  const queries = [];
  const feed = new LogFeed({
    container: 'app',
    previous: false,
    buffer,
    open: async function* (query, signal) {
      queries.push(query);
      const texts = connections[queries.length - 1];
      if (texts instanceof Error) throw texts;
      for (const text of texts ?? []) yield new TextEncoder().encode(text);
      if (texts === undefined) await new Promise((resolve) => signal.addEventListener('abort', resolve));
    },
    isFinal: (error) => error.message === 'forbidden',
    onChange: () => {},
    firstRetryMs: 1,
    ...options,
  });
  const lines = () => Array.from({ length: buffer.end - buffer.first }, (_, i) => buffer.at(buffer.first + i));
  return { feed, queries, lines };
}

test('a feed continues after the last line when its connection ends', async () => {
  const { feed, queries, lines } = feedOf([[`${line(1)}\n${line(2)}\n`], [`${line(2)}\n${line(3)}\n`]]);
  const running = feed.run();
  await eventually(() => expect(lines()).toEqual([line(1), line(2), line(3)]));
  const common = { container: 'app', previous: false, follow: true, timestamps: true };
  expect(queries[0]).toEqual({ ...common, tailLines: 10_000, sinceTime: undefined });
  expect(queries[1]).toEqual({ ...common, tailLines: 100_000, sinceTime: time(2) });
  feed.stop();
  await running;
});

test('the log of the previous container is read once', async () => {
  const { feed, queries, lines } = feedOf([[line(1)]], { previous: true });
  await feed.run();
  expect([feed.state.phase, queries.length, lines()]).toEqual(['ended', 1, [line(1)]]);
});

test('an error is shown and tried again, unless it is final', async () => {
  const reasons = new Set();
  const { feed, queries } = feedOf([new Error('container is waiting to start'), new Error('forbidden')], {
    onChange: () => reasons.add(feed.state.reason),
  });
  await feed.run();
  expect([...reasons]).toEqual([undefined, 'container is waiting to start', 'forbidden']);
  expect([feed.state, queries.length]).toEqual([{ phase: 'failed', reason: 'forbidden' }, 2]);
});

test('a full buffer ends the connection while the user reads, and the log continues afterwards', async () => {
  const { feed, queries, lines } = feedOf([
    [`${line(1)}\n${line(2)}\n${line(3)}\n`, `${line(4)}\n`],
    [`${line(3)}\n${line(4)}\n`],
  ]);
  feed.hold = true;
  const running = feed.run();
  await eventually(() => expect(feed.state.phase).toBe('held'));
  expect(lines()).toEqual([line(1), line(2), line(3)]);
  feed.hold = false;
  await eventually(() => expect(lines()).toEqual([line(2), line(3), line(4)]));
  expect(queries[1].sinceTime).toBe(time(3));
  feed.stop();
  await running;
});

test('a pause that was too long leaves a mark', async () => {
  const { feed, lines } = feedOf([[`${line(1)}\n${line(2)}\n${line(3)}\n`], [`${line(8)}\n`]]);
  feed.hold = true;
  const running = feed.run();
  await eventually(() => expect(feed.state.phase).toBe('held'));
  feed.hold = false;
  await eventually(() => expect(lines()).toEqual([line(3), skippedLines, line(8)]));
  feed.stop();
  await running;
});
