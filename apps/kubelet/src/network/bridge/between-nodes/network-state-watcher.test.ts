import { expect, test } from 'vitest';
import { NetworkStateWatcher, permanentNeighbours } from './network-state-watcher.ts';

test('a changed state is found once, and an unchanged one after a minute, because some of it cannot be seen', async () => {
  let [state, nowMs] = ['a', 0];
  const changes = new NetworkStateWatcher(
    () => Promise.resolve(state),
    () => nowMs,
  );
  expect(await changes.found()).toBe(true);
  expect(await changes.found()).toBe(false);
  state = 'b';
  expect(await changes.found()).toBe(true);
  nowMs = 59_000;
  expect(await changes.found()).toBe(false);
  nowMs = 61_000;
  expect(await changes.found()).toBe(true);
});

test('only permanent neighbours count', () => {
  const header = 'IP address       HW type     Flags       HW address            Mask     Device';
  const learnt = '192.0.2.1        0x1         0x2         0a:00:00:00:00:01     *        eth0';
  const ours = '10.244.1.0       0x1         0x6         0a:58:0a:f4:01:00     *        wherry.1';
  expect(permanentNeighbours([header, learnt, ours, ''].join('\n'))).toBe(ours);
});
