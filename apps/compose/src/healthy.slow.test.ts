import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hasEnded } from '@wherry/wherry/for-compose';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { hangs, startHangingDaemon, type HangingDaemon } from '@wherry/harness/hanging-daemon';

const inRepository = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

async function check({ program, url }: HangingDaemon): Promise<unknown> {
  const args = [inRepository('deploy/docker/healthy.mjs'), '--hang-seconds=1', `${basename(program)}=${url}`];
  const [code] = (await once(spawn(process.execPath, args, { stdio: 'ignore' }), 'exit')) as [number];
  return code;
}

test.each(hangs)('the health check of a container kills a daemon that hangs because of %s', async (hang) => {
  await using daemon = await startHangingDaemon(hang);
  expect(await check(daemon)).toBe(1);
  expect(await daemon.ended).toBe('SIGKILL');
});

test.each(['a long start', 'a breakpoint'] as const)(
  'the health check fails, but kills no daemon during %s',
  async (hang) => {
    await using daemon = await startHangingDaemon(hang);
    expect(await check(daemon)).toBe(1);
    expect(hasEnded(daemon.pid)).toBe(false);
  },
);

test('the containers of the daemons can be ended by their health check', () => {
  type Service = { command: string[]; init?: boolean; healthcheck?: { test: string[]; timeout?: string } };
  const { services } = parse(readFileSync(inRepository('docker-compose.yml'), 'utf8'), { merge: true }) as {
    services: Record<string, Service>;
  };
  for (const name of ['apiserver-1', 'controller-manager-1', 'scheduler-1']) {
    const { command, init, healthcheck } = services[name] as Service;
    // Process 1 of a container cannot be killed from inside.
    expect({ init, timeout: healthcheck?.timeout }).toEqual({ init: true, timeout: '150s' });
    expect(healthcheck?.test[3]).toContain(`${command[0]}=`);
  }
});
