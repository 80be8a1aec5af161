import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { FakeLogind } from '../testing/fake-logind.ts';
import { followShutdown } from './follow-shutdown.ts';
import { Logind } from './logind.ts';

let dir: string;
let host: FakeLogind;
let stopKubelet: () => Promise<void>;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'shutdown-'));
  host = new FakeLogind(join(dir, 'bin'), dir);
  vi.stubEnv('PATH', `${host.dir}:${process.env['PATH']}`);
});
afterEach(async () => {
  await stopKubelet();
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

function startKubelet() {
  const podsStopped = Promise.withResolvers<void>();
  const handler = { limitMs: 45_000, stop: vi.fn(() => podsStopped.promise), resume: vi.fn() };
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const controller = new AbortController();
  const running = followShutdown(new Logind(dir), handler, log, controller.signal);
  stopKubelet = () => {
    controller.abort();
    podsStopped.resolve();
    return running;
  };
  return { handler, log, podsStopped };
}

const locked = () => eventually(() => expect(host.lockHolder).toBeDefined());
const unlocked = () => eventually(() => expect(host.lockHolder).toBeUndefined());

test('a shutdown waits until the pods have stopped, and a cancelled one is delayed again', async () => {
  const { handler, podsStopped } = startKubelet();
  await locked();
  expect(host.delaySeconds).toBe(45);
  host.setShuttingDown(true);
  await eventually(() => expect(handler.stop).toHaveBeenCalledOnce());
  expect(host.lockHolder).toBeDefined();
  podsStopped.resolve();
  await unlocked();
  expect(handler.resume).not.toHaveBeenCalled();
  host.setShuttingDown(false);
  await locked();
  expect(handler.resume).toHaveBeenCalledOnce();
});

test('a kubelet that ends stops no pod, and leaves neither its lock nor its setting', async () => {
  const { handler, log } = startKubelet();
  await locked();
  await stopKubelet();
  await unlocked();
  expect(handler.stop).not.toHaveBeenCalled();
  expect(log.warn).not.toHaveBeenCalled();
  expect([host.delaySeconds, readdirSync(join(dir, 'logind.conf.d'))]).toEqual([5, []]);
});

test('a longer delay of the administrator stays', async () => {
  writeFileSync(join(host.dir, 'delay'), '600');
  startKubelet();
  await locked();
  expect(host.delaySeconds).toBe(600);
});

test('a lost lock is reported and taken again', async () => {
  const { handler, log } = startKubelet();
  await locked();
  process.kill(host.lockHolder ?? expect.fail('no lock'));
  await eventually(() => expect(log.warn).toHaveBeenCalledOnce());
  await locked();
  expect(handler.stop).not.toHaveBeenCalled();
});

test('a kubelet that starts during a shutdown stops its pods', async () => {
  host.setShuttingDown(true);
  const { handler } = startKubelet();
  await eventually(() => expect(handler.stop).toHaveBeenCalledOnce());
});
