import fs, { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { localPath, type PersistentVolume, type Pod, volumeAnnotations } from '@wherry/api';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Logger } from '../logger.ts';
import { labelPodDirectories } from './disk/selinux-labels.ts';
import { VolumeManager, type VolumeSources } from './volume-manager.ts';

const warn = vi.fn();
const log = { warn } as unknown as Logger;

let dir: string;
let hasSeLinux: boolean;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'labels-'));
  hasSeLinux = true;
  const { existsSync } = fs;
  vi.spyOn(fs, 'existsSync').mockImplementation((path) =>
    path === '/sys/fs/selinux/enforce' ? hasSeLinux : existsSync(path),
  );
  syncBuiltinESMExports();
  vi.stubEnv('PATH', dir);
  writeFileSync(`${dir}/commands`, '');
  mockChcon(`echo chcon "$@" >> ${dir}/commands`);
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

const mockChcon = (script: string) => writeFileSync(`${dir}/chcon`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
const commands = () => readFileSync(`${dir}/commands`, 'utf8').split('\n').slice(0, -1);

async function mountVolumeOf(provisioner: string) {
  const container = { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v' }] };
  const pod: Pod = {
    metadata: { name: 'p', uid: 'u' },
    spec: { containers: [container], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] },
  };
  const claimed: PersistentVolume = {
    metadata: { name: 'pv', annotations: { [volumeAnnotations.provisionedBy]: provisioner } },
    spec: { hostPath: { path: `${dir}/data` } },
  };
  const manager = new VolumeManager(`${dir}/kubelet`, undefined, [], log);
  const sources = { persistentVolume: () => claimed } as unknown as VolumeSources;
  const paths = await manager.setUp(pod, sources, { podIps: [], hostIps: [], nodeName: 'n', allocatable: {} });
  return manager.mounts(pod, container, paths, new Map(), new Map());
}

test('a local-path volume gets a label that all pods share', async () => {
  expect(await mountVolumeOf(localPath.provisioner)).toMatchObject([{ relabel: false }]);
  expect(commands()).toEqual([
    `chcon --recursive --no-dereference -- system_u:object_r:container_file_t:s0 ${dir}/data/`,
  ]);
});

test('the volume of another provisioner keeps its label', async () => {
  await mountVolumeOf('example.com/other');
  expect(commands()).toEqual([]);
});

test('a volume on a file system without labels is mounted with a warning', async () => {
  mockChcon('echo a: not supported >&2; echo b: not supported >&2; exit 1');
  expect(await mountVolumeOf(localPath.provisioner)).toHaveLength(1);
  expect(warn).toHaveBeenCalledWith({ path: `${dir}/data/`, reason: 'a: not supported' }, 'selinux label not set');
});

test('the directories of pods and logs are labeled without the volumes that are mounted in them', async () => {
  await labelPodDirectories(`${dir}/pods`, `${dir}/logs`, log);
  expect(commands()).toEqual([
    `chcon -- system_u:object_r:container_file_t:s0 ${dir}/pods`,
    `chcon -- system_u:object_r:container_log_t:s0 ${dir}/logs`,
  ]);
});

test('nothing is labeled without SELinux', async () => {
  hasSeLinux = false;
  await labelPodDirectories(`${dir}/pods`, `${dir}/logs`, log);
  await mountVolumeOf(localPath.provisioner);
  expect(commands()).toEqual([]);
});
