import { expect, test } from 'vitest';
import { MemoryLimit, type ReleasableObject } from './memory-limit.ts';

function holder(size: number): ReleasableObject & { held: boolean } {
  return {
    used: false,
    size,
    held: true,
    release() {
      this.held = false;
    },
  };
}

test('the oldest holder releases its memory first, unless it was used in the meantime', () => {
  const room = new MemoryLimit(30);
  const [a, b, c, d, e] = [holder(10), holder(10), holder(10), holder(10), holder(10)];
  for (const each of [a, b, c]) room.add(each);
  a.used = true;
  room.add(d);
  expect([a.held, b.held, c.held, d.held]).toEqual([true, false, true, true]);
  expect(a.used).toBe(false);
  room.add(e);
  expect([a.held, c.held, d.held, e.held]).toEqual([true, false, true, true]);
  expect(room.bytes).toBe(30);
});

test('a single holder may exceed the limit', () => {
  const room = new MemoryLimit(30);
  const [small, large] = [holder(10), holder(100)];
  room.add(small);
  room.add(large);
  expect([small.held, large.held]).toEqual([false, true]);
  for (let i = 0; i < 10_000; i++) room.add(holder(10));
  expect(large.held).toBe(false);
  expect(room.bytes).toBeLessThanOrEqual(30);
});

test('below the limit, a holder releases its memory after a whole period without use', () => {
  const room = new MemoryLimit(30);
  const once = holder(10);
  const often = holder(10);
  for (const each of [once, often]) {
    each.used = true;
    room.add(each);
  }
  room.releaseUnused();
  expect([once.held, often.held]).toEqual([true, true]);
  often.used = true;
  room.releaseUnused();
  expect([once.held, often.held]).toEqual([false, true]);
  expect(room.bytes).toBe(10);
});
