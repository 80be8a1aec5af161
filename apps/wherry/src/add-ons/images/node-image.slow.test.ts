import { chmodSync, existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NewImage } from '@wherry/grpc/cri';
import { mountNodejsLabel } from '@wherry/host/nodejs-files';
import { expect, onTestFinished, test, vi } from 'vitest';
import { contentLabel, type HostRuntime } from '../../runtimes/host-runtime.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { chooseNodejsSource, ensureNodeImages, type NodeImage } from './node-image.ts';

function imageOf(app: string, content = 'first'): NodeImage {
  return { name: `wherry/${app}:1`, content, script: { data: Buffer.from(app), target: '/srv/app.mjs' }, programs: [] };
}

function recordingRuntime(loads: (readonly NewImage[])[]): HostRuntime {
  const find = (name: string) => loads.flat().findLast(({ names }) => names.includes(name));
  const runtime: Pick<HostRuntime, 'contentOf' | 'isDamaged' | 'loadImages'> = {
    isDamaged: async () => false,
    contentOf: async (name) => find(name)?.configuration.Labels?.[contentLabel],
    loadImages: async (images) => void loads.push(images),
  };
  return runtime as HostRuntime;
}

test('images without Node.js are small, share one load, and are loaded again only after a change', async () => {
  const loads: NewImage[][] = [];
  for (const content of ['first', 'first', 'second'])
    await ensureNodeImages(recordingRuntime(loads), [imageOf('a'), imageOf('b', content)], 'mounted');
  const loadedNames = loads.map((images) => images.flatMap(({ names }) => names));
  expect(loadedNames).toEqual([['wherry/a:1', 'wherry/b:1'], ['wherry/b:1']]);
  const { layers, configuration } = loads[0]![0]!;
  expect(layers.map(({ bytes }) => bytes)).toEqual([2048]);
  expect(configuration.Labels).toMatchObject({ [mountNodejsLabel]: 'true' });
});

test('images that include Node.js share its layer, and ask for no mounts', async () => {
  const loads: NewImage[][] = [];
  await ensureNodeImages(recordingRuntime(loads), [imageOf('a'), imageOf('b')], 'included');
  const [first, second] = loads.flat() as [NewImage, NewImage];
  expect(first.layers[0]?.bytes).toBeGreaterThan(statSync(process.execPath).size);
  expect(second.layers[0]?.hash).toBe(first.layers[0]?.hash);
  expect(first.configuration.Labels).toMatchObject({ [mountNodejsLabel]: 'false' });
});

test.skipIf(existsSync('/sys/fs/selinux/enforce')).for([
  { flags: ['--mount-nodejs=true'], mode: '755', source: 'mounted' },
  { flags: ['--mount-nodejs=true'], mode: '750', source: 'included' },
  { flags: ['--mount-nodejs=false'], mode: '755', source: 'included' },
  { flags: [], mode: '755', source: 'included' },
])('Node.js with the mode $mode is $source for a kubelet with $flags', ({ flags, mode, source }) => {
  const program = join(temporaryFolder(), 'node');
  writeFileSync(program, '');
  chmodSync(program, mode);
  expect(chooseNodejsSource(flags, program)).toBe(source);
});

test('an image gets the programs of its own PATH, also if the host prefers others, such as the Rust coreutils', async () => {
  const layerWithSleep = async () => {
    const loads: NewImage[][] = [];
    await ensureNodeImages(recordingRuntime(loads), [{ ...imageOf('a'), programs: ['sleep'] }], 'mounted');
    return loads[0]![0]!.layers[0]!.hash;
  };
  const usual = await layerWithSleep();
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'sleep'), '#!/bin/sh', { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await layerWithSleep()).toBe(usual);
});
