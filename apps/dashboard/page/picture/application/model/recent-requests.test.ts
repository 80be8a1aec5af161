import type { TraceConnection } from '@wherry/client/trace';
import { expect, test } from 'vitest';
import { connection } from '../../model/testing.ts';
import { RecentRequests } from './recent-requests.ts';

function after(connections: readonly TraceConnection[], namespace?: string): RecentRequests {
  const recent = new RecentRequests(namespace);
  for (const [index, one] of connections.entries()) recent.add({ number: index + 1, connection: one });
  return recent;
}

const named = (dnsName: string, ...seconds: number[]) =>
  seconds.map((second) => connection(second * 1_000, { dnsName }));

test('the last request is shown, also if the user repeats an earlier one', () => {
  const recent = after([...named('a', 0), ...named('b', 1), ...named('a', 2)]);
  expect(recent.current).toMatchObject({ connection: { dnsName: 'a' }, count: 2 });
});

test("steady traffic replaces the user's request only after a minute", () => {
  const before = [...named('loop', 0, 2, 4, 6), ...named('own', 7), ...named('loop', 8, 10, 12)];
  expect(after(before).current?.connection.dnsName).toBe('own');
  expect(after([...before, ...named('loop', 68)]).current?.connection.dnsName).toBe('loop');
});

test('a program with a slow loop is steady traffic, too', () => {
  const recent = after([...named('loop', 0, 10, 20, 30), ...named('own', 35), ...named('loop', 40)]);
  expect(recent.current?.connection.dnsName).toBe('own');
});

test('only five kinds of requests are kept, and only those of the namespace', () => {
  const many = Array.from({ length: 50 }, (_, index) => named(`name-${index}`, index)).flat();
  expect(after(many, 'shop').all).toHaveLength(5);
  expect(after(many, 'other').all).toEqual([]);
});
