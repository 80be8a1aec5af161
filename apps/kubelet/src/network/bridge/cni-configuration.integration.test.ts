import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtInConfigurationFile } from '@wherry/cni';
import { expect, onTestFinished, test } from 'vitest';
import { writeCniConfiguration } from './cni-configuration.ts';

test('the runtime is told not to check pods, and a chained plugin stays when the file changes', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'cni-'));
  onTestFinished(() => rm(dir, { recursive: true }));
  const path = join(dir, builtInConfigurationFile);
  const write = async (mtu: number) => {
    await writeCniConfiguration(dir, { podCidrs: ['10.244.0.0/24'], mtu, dir }, {} as never);
    return JSON.parse(await readFile(path, 'utf8')) as { plugins: object[] };
  };
  const first = await write(1450);
  const plugins = [...first.plugins, { type: 'bandwidth' }];
  await writeFile(path, JSON.stringify({ ...first, plugins }));
  expect(await write(1400)).toMatchObject({ disableCheck: true, plugins: [{ mtu: 1400 }, { type: 'bandwidth' }] });
});
