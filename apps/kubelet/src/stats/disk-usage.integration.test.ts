import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ContainerRuntime } from '../runtime/container-runtime.ts';
import { logBytes } from '../runtime/docker/streams/logs.ts';
import { DiskUsage } from './disk-usage.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'disk-'));
});
afterEach(() => rm(dir, { recursive: true }));

test('directories are measured at most once a minute', async () => {
  let nowMs = 0;
  const usage = new DiskUsage({} as ContainerRuntime, () => nowMs);
  const paths = ['a', 'with\nline'].map((name) => join(dir, name));
  for (const path of paths) await mkdir(path);
  const sizes = async (): Promise<number[]> => [...(await usage.directories([...paths, join(dir, 'gone')])).values()];
  const empty = await sizes();
  expect(empty[2]).toBe(0);
  await writeFile(join(paths[1] as string, 'file'), Buffer.alloc(100_000));
  expect(await sizes()).toEqual(empty);
  usage.forget();
  expect((await sizes())[1]).toBeGreaterThanOrEqual(100_000);
  nowMs = 60_000;
  expect((await sizes())[1]).toBeGreaterThanOrEqual(100_000);
  expect(await usage.inodes(paths)).toEqual(new Map(paths.map((path, index) => [path, index + 1])));
});

test('the sizes of containers are read again after an error', async () => {
  const expected = new Map(Object.entries({ a: 5, b: 0 }));
  const answers = [() => Promise.reject(new Error('no engine')), async () => expected];
  const usage = new DiskUsage(
    { writableLayerSizes: () => answers.shift()?.() } as unknown as ContainerRuntime,
    () => 0,
  );
  await expect(usage.writableLayers()).rejects.toThrow('no engine');
  expect(await usage.writableLayers()).toEqual(expected);
  expect(await usage.writableLayers()).toEqual(expected);
});

test('rotated files count as part of a log', async () => {
  const log = join(dir, 'c-json.log');
  for (const [name, size] of [
    [log, 3],
    [`${log}.1`, 10],
    [`${log}.2`, 10],
  ] as const)
    await writeFile(name, Buffer.alloc(size));
  expect(await logBytes(log, 5)).toBe(23);
  expect(await logBytes(log, 2)).toBe(13);
  expect(await logBytes('', 5)).toBe(0);
});
