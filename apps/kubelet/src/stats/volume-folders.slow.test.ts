import { execFileSync } from 'node:child_process';
import { linkSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sharedVolumes, volumeAnnotations, volumeRecordsFolder, type Pod } from '@wherry/api';
import { Registry } from '@wherry/daemon/metrics';
import { eventually } from '@wherry/harness/wait';
import { beforeEach, expect, test, vi } from 'vitest';
import type { Logger } from '../logger.ts';
import { registerVolumeMetrics } from '../metrics/volume-metrics.ts';
import { VolumeRecords } from '../volumes/disk/volume-records.ts';
import { FolderMeter } from './folder-meter.ts';
import { parseFolderSpace } from './measure-folder.ts';
import type { StatsSources } from './stats-sources.ts';
import { readVolumeFolders } from './volume-folders.ts';

const volume = 'pvc-00000000-0000-0000-0000-000000000001';
const claim = 'shop/data';
const mebibyte = 2 ** 20;
const warn = vi.fn();
const log = { warn } as unknown as Logger;
let root: string;
let path: string;
let parts: StatsSources;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'wherry-folders-'));
  path = join(root, volume);
  mkdirSync(path);
  const stop = new AbortController();
  const annotations = { [volumeAnnotations.provisionedBy]: sharedVolumes.provisioner };
  const ready = new Map([['data', { path, claimed: { metadata: { name: volume, annotations } } }]]);
  parts = {
    folders: new FolderMeter(log, stop.signal),
    volumes: { readyVolumes: () => ready },
    disk: { directories: async () => new Map() },
  } as unknown as StatsSources;
  return () => {
    stop.abort();
    warn.mockClear();
    vi.unstubAllEnvs();
    vi.useRealTimers();
    execFileSync('rm', ['-rf', root]);
  };
});

const pod: Pod = {
  metadata: { name: 'web', namespace: 'shop' },
  spec: { containers: [], volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
};
const read = async () => (await readVolumeFolders(parts, [{ path, claim }], []))[0];
const waitForSpace = () => eventually(async () => expect(await read()).toHaveProperty('freeBytes'));
const calls = (): number => readFileSync(join(root, 'calls')).length;

function replaceProgram(name: string, script: string): void {
  writeFileSync(join(root, name), `#!/bin/sh\ncd ${root}\necho >> calls\n${script}`, { mode: 0o755 });
  vi.stubEnv('PATH', `${root}:${process.env['PATH']}`);
}

test('hard links count once, holes and symbolic links not at all, and very long paths in full', async () => {
  writeFileSync(join(path, 'file'), Buffer.alloc(4 * mebibyte, 1));
  linkSync(join(path, 'file'), join(path, 'link'));
  truncateSync(join(path, 'file'), 1000 * mebibyte);
  symlinkSync(process.execPath, join(path, 'outside'));
  const descend = 'for i in $(seq 25); do mkdir $0; cd $0; done; head -c 2M /dev/urandom > deep';
  execFileSync('bash', ['-ec', descend, 'x'.repeat(200)], { cwd: path });
  await eventually(async () => expect((await read())!.usedBytes! / mebibyte).toBeCloseTo(6, 0));
});

test('each recorded folder is reported with its role, and a damaged record hides no other', async () => {
  const records = new VolumeRecords(root);
  expect(await records.list()).toEqual([]);
  mkdirSync(`${path}.old-1`);
  for (const one of [path, `${path}.incoming`, `${path}.old-1`, join(root, 'own')])
    await records.writeFolder({ path: one, claim });
  writeFileSync(join(root, volumeRecordsFolder, 'damaged'), 'null');
  const listed = await records.list(log);
  await eventually(async () =>
    expect(await readVolumeFolders(parts, listed, [pod])).toMatchObject([
      { volume, claim, path, role: 'current', isMissing: false },
      { volume, role: 'incoming', isMissing: true },
      { volume, role: 'old', isMissing: false },
    ]),
  );
  expect(warn).toHaveBeenCalledOnce();
});

test('during a slow count, a scrape has the free space and no usage', async () => {
  replaceProgram('du', 'until [ -e finish ]; do sleep 0.1; done; echo 123');
  const registry = new Registry();
  registerVolumeMetrics(registry, parts, () => [pod, pod]);
  await eventually(async () => expect(await registry.metrics()).toMatch(/^kubelet_volume_stats_available_bytes/m));
  expect(await registry.metrics()).not.toMatch(/^kubelet_volume_stats_used_bytes/m);
  writeFileSync(join(root, 'finish'), '');
  await eventually(async () => expect(await registry.metrics()).toMatch(/^kubelet_volume_stats_used_bytes.* 123$/m));
  expect(await readVolumeFolders(parts, [], [pod, pod])).toMatchObject([{ volume, claim, usedBytes: 123 }]);
  expect(calls()).toBe(1);
});

test('the pause after a count is a hundred times its duration', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  replaceProgram('du', 'until [ -e finish ]; do sleep 0.1; done; wc -l < calls');
  await waitForSpace();
  vi.advanceTimersByTime(10_000);
  writeFileSync(join(root, 'finish'), '');
  await eventually(async () => expect(await read()).toMatchObject({ usedBytes: 1 }));
  vi.advanceTimersByTime(999_000);
  await waitForSpace();
  expect(await read()).toMatchObject({ usedBytes: 1 });
  vi.advanceTimersByTime(2_000);
  await eventually(async () => expect(await read()).toMatchObject({ usedBytes: 2 }));
});

test('a disk that starts to hang has no sizes, and gets only one process', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  await waitForSpace();
  replaceProgram('stat', 'exec sleep 1000');
  for (let round = 0; round < 3; round++) {
    vi.advanceTimersByTime(60_000);
    expect(await read()).toEqual({ volume, claim, path, role: 'current', isMissing: false });
  }
  expect(calls()).toBe(1);
});

test('files that are deleted during a count do not spoil it', async () => {
  replaceProgram('du', 'echo 5; echo "du: cannot access a: No such file or directory" >&2; exit 1');
  await eventually(async () => expect(await read()).toMatchObject({ usedBytes: 5 }));
});

test('a count that could not read a folder is not reported', async () => {
  replaceProgram('du', 'echo 5; echo "du: cannot read directory a: Permission denied" >&2; exit 1');
  await waitForSpace();
  await eventually(() => expect(warn).toHaveBeenCalledOnce());
  expect(await read()).toMatchObject({ usedBytes: undefined, freeBytes: expect.any(Number) });
});

test.for([
  { name: 'a quota', parent: 'ef53 a 10 900 500 9 9', availableBytes: 40, freeBytes: 5000 },
  { name: 'a quota on a full disk', parent: 'ef53 a 10 900 1 9 9', availableBytes: 10, freeBytes: 10 },
  { name: 'a disk of its own', parent: 'ef53 b 10 900 1 9 9', availableBytes: 40, freeBytes: 40 },
])('the free space of a folder with $name is that of the right disk', ({ parent, availableBytes, freeBytes }) => {
  const filesystem = { capacityBytes: 100, availableBytes };
  expect(parseFolderSpace(`ef53 a 10 10 4 9 9\n${parent}\n`)).toMatchObject({ filesystem, freeBytes });
});
