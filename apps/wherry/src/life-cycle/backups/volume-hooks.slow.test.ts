import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { type BackupHookReply, backupHooks } from '@wherry/api';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { verifyBackup } from '../../store/backups/archive.ts';
import { scheduleOf } from '../../store/backups/schedule.ts';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { runScheduledBackup } from './scheduled-backup.ts';

let host: HostWithVolumes;
let folder: string;
let calls: string[];
beforeEach(() => {
  host = new HostWithVolumes();
  folder = join(host.paths.kubeletRoot, backupHooks.folder);
  mkdirSync(folder);
  calls = [];
});

function addHookedVolumes(claims: string[][], remoteVolumes: string[] = []): void {
  for (const claim of new Set(claims.flat())) host.addVolume(claim);
  writeFileSync(join(folder, backupHooks.recordName), JSON.stringify({ version: 1, claims, remoteVolumes }));
}

/** Answers in place of the kubelet. test/hosts/backups has the tests with a real one. */
async function serve(reply: (call: string) => BackupHookReply): Promise<void> {
  const server = createServer((socket) => {
    let claims: string | undefined;
    socket.write('{}\n');
    createInterface(socket).on('line', (line) => {
      const phase = claims === undefined ? 'pre' : 'post';
      claims ??= (JSON.parse(line) as string[]).toSorted().join();
      calls.push(`${phase} ${claims}`);
      socket.write(`${JSON.stringify(reply(`${phase} ${claims}`))}\n`);
    });
  });
  onTestFinished(() => void server.close());
  await once(server.listen(join(folder, 'kubelet.sock')), 'listening');
}

async function backUp(...flags: string[]) {
  const file = join(host.paths.home, 'saved');
  const result = await host.wherry('backup', '--volumes', file, ...flags);
  return { ...result, saved: (await verifyBackup(file)).volumes?.map(({ claim }) => claim) };
}

test('volumes that have pods in common are read between one pair of hooks', async () => {
  addHookedVolumes([['a/data', 'a/log'], ['b/data'], ['a/log', 'a/files']]);
  await serve((call) => {
    host.sh(`for file in state/local-path/*/data; do echo ${call.slice(0, 5)} > $file; done`);
    return {};
  });
  expect((await backUp()).code).toBe(0);
  expect(calls).toEqual(['pre a/data,a/files,a/log', 'post a/data,a/files,a/log', 'pre b/data', 'post b/data']);
  expect(host.sh('tar -xOf saved volumes | tar -xiO')).toBe('pre a\npre a\npre a\npre b\n');
});

test('many failing hooks repeat a working one only once', async () => {
  addHookedVolumes([['shop/db'], ['bad/1'], ['bad/2'], ['bad/3']]);
  await serve((call) => (call.startsWith('pre bad') ? { unprepared: 'no dump' } : {}));
  expect(await backUp()).toMatchObject({ code: 1, saved: ['shop/db'], err: expect.stringMatching(/bad\/3.*no dump/) });
  expect(calls.filter((call) => call === 'pre shop/db')).toHaveLength(2);
});

test('slow hooks use up the time of their own namespace only', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  addHookedVolumes([['slow/1'], ['slow/2'], ['slow/3'], ['slow/4'], ['shop/db']]);
  await serve(() => {
    vi.advanceTimersByTime(backupHooks.maxTimeoutMs);
    return {};
  });
  expect(await backUp()).toMatchObject({ code: 1, saved: ['shop/db'], err: expect.stringContaining('more than 15m') });
  expect(calls).not.toContain('pre slow/3');
});

test('hooks that run again after a failure in another namespace count only once', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  addHookedVolumes([['shop/1'], ['shop/2'], ['shop/3'], ['bad/db']]);
  await serve((call) => {
    if (call.startsWith('pre')) vi.advanceTimersByTime(4 * 60_000);
    return call === 'pre bad/db' ? { unprepared: 'no dump' } : {};
  });
  expect(await backUp()).toMatchObject({ code: 1, saved: ['shop/1', 'shop/2', 'shop/3'] });
});

test('a failed post hook is still reported when only the command of the owner is repeated', async () => {
  addHookedVolumes([['shop/db']]);
  await serve((call) => (call.startsWith('post') ? { postFailure: 'still locked' } : {}));
  const schedule = scheduleOf(host.paths, host.record)!;
  const run = (command: string, file?: string) =>
    runScheduledBackup(host.paths, host.record, { ...schedule, command }, file);
  await expect(run('/usr/bin/false')).rejects.toThrow('false failed');
  await expect(run('/usr/bin/true', host.sh(`ls ${host.directory}/*`).trim())).rejects.toThrow('still locked');
});

test('a failed post hook is reported, and its volume is saved', async () => {
  addHookedVolumes([['shop/db']]);
  await serve((call) => (call.startsWith('post') ? { postFailure: 'still locked' } : {}));
  const failure = { code: 1, err: expect.stringContaining('still locked') };
  expect(await backUp()).toMatchObject({ ...failure, saved: ['shop/db'] });
  expect(await host.wherry('backup', '--scheduled')).toMatchObject(failure);
});

test('a volume that has not stayed prepared is left out', async () => {
  addHookedVolumes([['shop/db'], ['shop/cache']]);
  await serve((call) => (call === 'post shop/db' ? { unprepared: 'restarted' } : {}));
  expect(await backUp()).toMatchObject({ code: 1, saved: ['shop/cache'] });
});

test('an unused volume needs no kubelet, and one with hooks on another node needs --skip-hooks', async () => {
  addHookedVolumes([['shop/db']], [basename(host.addVolume('shop/shared'))]);
  expect(await backUp()).toMatchObject({ code: 1, saved: ['shop/db'], err: expect.stringContaining('another node') });
  expect(await backUp('--skip-hooks')).toMatchObject({ code: 0, saved: ['shop/shared', 'shop/db'] });
});
