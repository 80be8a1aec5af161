import { expect, test } from 'vitest';
import { watchdogIntervalMs } from './watchdog.ts';

const env = { NOTIFY_SOCKET: '/run/systemd/notify', WATCHDOG_USEC: '180000000', WATCHDOG_PID: '7' };

test('divides the time limit of the watchdog into three intervals', () => {
  expect(watchdogIntervalMs(env, 7)).toBe(60_000);
});

test('does nothing without a watchdog, or with that of another process', () => {
  expect(watchdogIntervalMs({}, 7)).toBeUndefined();
  expect(watchdogIntervalMs({ NOTIFY_SOCKET: '/x' }, 7)).toBeUndefined();
  expect(watchdogIntervalMs({ ...env, WATCHDOG_USEC: '0' }, 7)).toBeUndefined();
  expect(watchdogIntervalMs(env, 8)).toBeUndefined();
});
