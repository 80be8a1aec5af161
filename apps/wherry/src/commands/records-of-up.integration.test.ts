import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { missingDataProblem } from '../checks/cluster/check-backups.ts';
import { checkDaemons } from '../checks/cluster/check-daemons.ts';
import { defaultClusterConfiguration } from '../config/cluster-configuration.ts';
import { findUpRuntime } from '../host/choose-runtime.ts';
import { hostRecordPath, isUpHost, readHost, singleHost, updateHost, writeHost } from '../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../host/paths.ts';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { recordDemoImage } from './operate/maintain-command.ts';

const findAnswering = async () => 'the runtime that answers';
const isRoot = process.getuid?.() === 0;
const nobody = 65_534;
const host = singleHost(1, { cluster: defaultClusterConfiguration() }, '');

let paths: ClusterPaths;
beforeEach(() => {
  // A stopped host of `up` has these files in every version.
  paths = clusterPaths(temporaryFolder());
  for (const folder of [paths.pki, join(paths.state, 'apiserver/log')]) mkdirSync(folder, { recursive: true });
  for (const file of ['pki/kubelet-client.crt', 'scheduler.kubeconfig']) writeFileSync(join(paths.home, file), '');
});

test('down finds the runtime of version 0.3.0 although the settings are damaged', async () => {
  const endpoint = `unix://${paths.home}/containerd.sock`;
  writeFileSync(join(paths.state, 'runtime.json'), JSON.stringify({ version: 1, endpoint }));
  writeFileSync(join(paths.config, 'settings.json'), '');
  expect(await findUpRuntime(paths, findAnswering)).toBe(endpoint);
});

test('reset finds the kind of the host and a runtime although host.json cannot be read', async () => {
  mkdirSync(hostRecordPath(paths));
  expect(isUpHost(paths)).toBe(true);
  expect(await findUpRuntime(paths, findAnswering)).toBe('the runtime that answers');
});

test('a missing disk is still reported after a change of the settings', () => {
  writeHost(paths, host);
  expect(missingDataProblem(paths)).toBeUndefined();
  rmSync(paths.state, { recursive: true });
  updateHost(paths, host);
  expect(missingDataProblem(paths)).toEqual(expect.stringContaining('Mount its disk'));
});

test('a host that never had a record can still be read after maintain --demo-image', async () => {
  await recordDemoImage(paths);
  expect(readHost(paths)).toEqual(host);
});

test.runIf(isRoot)('the daemons are checked for a user who cannot read host.json', async () => {
  writeHost(paths, host);
  for (const folder of [paths.home, paths.pki]) chmodSync(folder, 0o755);
  process.seteuid?.(nobody);
  try {
    expect(() => readHost(paths)).toThrow('EACCES');
    expect(await checkDaemons(paths, { list: async () => [] })).toEqual([]);
  } finally {
    process.seteuid?.(0);
  }
});
