import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { installHint } from '../../../apps/wherry/src/host/packages.ts';
import { installPrograms } from '../../../apps/wherry/src/runtimes/ensure-runtime.ts';
import { Daemon } from '../../harness/daemon.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { PrivateApt } from './private-apt.ts';

const frontendLock = 'var/lib/dpkg/lock-frontend';
const programs = `${checkoutRoot}scripts/programs`;
let apt: PrivateApt;

beforeEach(async () => {
  apt = new PrivateApt();
  for (const [name, value] of Object.entries(apt.env)) vi.stubEnv(name, value);
  await apt.publish('mirror', 'sid', 'conntrack', '1');
  return () => void vi.unstubAllEnvs();
});

async function expectToWait(lock: string, command: string[]): Promise<void> {
  const release = await apt.hold(lock);
  const installer = new Daemon(join(apt.root, 'log'), command).start();
  await eventually(() => expect(installer.log()).toMatch(/waiting .*held by process/i));
  release();
  await eventually(() => expect(installer.exitCode, installer.log()).toBe(0));
  expect(apt.read('usr/bin/conntrack')).toBe('1');
}

describe.each([frontendLock, 'var/lib/dpkg/lock', 'var/lib/apt/lists/lock', 'var/cache/apt/archives/lock'])(
  'while %s is held',
  (lock) => {
    test('`wherry up` reports that it waits, and installs afterwards', async () => {
      const warn = vi.fn(await apt.hold(lock));
      await installPrograms(['conntrack'], { warn });
      expect(warn.mock.calls).toEqual([[expect.stringMatching(/^waiting .*held by process/)]]);
      expect(apt.read('usr/bin/conntrack')).toBe('1');
    });

    test('scripts/programs does the same', () => expectToWait(lock, [programs, 'absent:conntrack']));
  },
);

test('the printed remedy waits for another installation', async () => {
  await ok('apt-get', ['update']);
  await expectToWait(frontendLock, installHint('conntrack', 'apt-get').split(' '));
});

test('the wait ends with a sentence that names the other process', async () => {
  await apt.hold(frontendLock);
  vi.stubEnv('WHERRY_LOCK_WAIT_SECONDS', '0');
  const sentence = /held by process \d+.*\. Run the command again when that program has ended\n?$/;
  await expect(installPrograms(['conntrack'], { warn: vi.fn() })).rejects.toThrow(sentence);
  expect(await run(programs, ['absent:conntrack'])).toMatchObject({ code: 1, stderr: expect.stringMatching(sentence) });
});

test('another error of apt is reported without a wait', async () => {
  await expect(installPrograms(['nft'], { warn: expect.fail })).rejects.toThrow('Unable to locate package');
  expect((await run(programs, ['absent'])).stderr).toMatch(/Unable to locate package absent\nerror: /);
});

test('a broken source gives a warning, and the package comes from another', async () => {
  appendFileSync(join(apt.root, 'etc/apt/sources.list'), `deb file:${apt.root}/gone sid main\n`);
  const warn = vi.fn();
  await installPrograms(['conntrack'], { warn });
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/^apt-get update has failed: .*gone/)]]);
  expect(apt.read('usr/bin/conntrack')).toBe('1');
});
