import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../../apps/wherry/src/config/cluster-configuration.ts';
import {
  requireHost,
  writeHost,
  singleHost,
  readHost,
  updateHost,
  hostRecordPath,
} from '../../../apps/wherry/src/host/host.ts';
import { type ClusterPaths, clusterPaths } from '../../../apps/wherry/src/host/paths.ts';
import { scheduleOf } from '../../../apps/wherry/src/store/backups/schedule.ts';
import { temporaryFolder } from '../../../apps/wherry/src/testing/temporary-folder.ts';
import { releasedCommits } from '../../harness/released.ts';
import { describeReleased, isFirstVersion, ReleasedFiles } from './released-files.ts';

/** The modules in apps/wherry/src that wrote the records. The first versions lack those of `up`. */
const writers: Record<string, { host: string; settings?: string; runtime?: string }> = {
  '4d70304': { host: 'cluster/host.ts' },
  '1acab1df': { host: 'host/host.ts', settings: 'up/cluster-settings.ts' },
  bc815500: { host: 'host/host.ts', settings: 'host/single-host.ts', runtime: 'runtimes/choose-runtime.ts' },
  f5e77c22: { host: 'host/host.ts', settings: 'host/single-host.ts', runtime: 'host/choose-runtime.ts' },
};
const cluster = { ...defaultClusterConfiguration(), backup: { interval: '1h', directory: '/disk' } };
const kubeletExtraArgs = [{ name: 'v', value: '4' }];
const runtimeEndpoint = 'unix:///run/other.sock';
const plane = { role: 'control-plane', nodeName: 'a', nodeIp: '192.0.2.1', cluster, complete: true } as const;

describeReleased('the records of hosts of a released version', defineTests, Object.keys(writers));

describeReleased(
  'host.json of a released version',
  (commit) => {
    test('hosts of init and of up are read as they were written', async () => {
      using sources = ReleasedFiles.sources(commit);
      const write = await sources.load<typeof writeHost>('apps/wherry/src/host/host.ts', 'writeHost');
      const settings = { cluster, kubeletExtraArgs, hostBackup: { directory: '/disk', volumes: true } as const };
      for (const host of [{ ...plane, ...settings, runtimeEndpoint }, singleHost(1, settings, '', runtimeEndpoint)]) {
        const paths = clusterPaths(temporaryFolder());
        mkdirSync(join(paths.state, 'apiserver/log'), { recursive: true });
        write(paths, host);
        expect(readHost(paths)).toEqual(host);
      }
    });
  },
  releasedCommits.filter((commit) => !(commit in writers)),
);

function defineTests(commit: string): void {
  const modules = writers[commit]!;
  const runtimeField = modules.runtime ? { runtimeEndpoint } : { dockerEndpoint: runtimeEndpoint };
  let sources: ReleasedFiles;
  let paths: ClusterPaths;
  beforeAll(() => {
    sources = ReleasedFiles.sources(commit);
  });
  afterAll(() => sources[Symbol.dispose]());
  beforeEach(() => {
    paths = clusterPaths(temporaryFolder());
    mkdirSync(join(paths.state, 'apiserver/log'), { recursive: true });
  });
  const released = async (module: string, name: string, value?: unknown) =>
    (await sources.load<(...args: unknown[]) => unknown>(`apps/wherry/src/${module}`, name))(paths, value);

  test('a host of init is read, and does not trust a directory that may have come from the API', async () => {
    await released(modules.host, 'writeHost', { ...plane, ...runtimeField });
    const host = requireHost(paths);
    expect(host).toEqual({ ...plane, runtimeEndpoint });
    expect(scheduleOf(paths, host)?.directory).toBe(join(paths.state, 'backups'));
  });

  test('it reads a host of init of this version, and finds no reason to add keys to its backups', async () => {
    writeHost(paths, { ...plane, runtimeEndpoint, hostBackup: { directory: '/disk' } });
    const host = await released(modules.host, 'readHost');
    expect(host).toMatchObject({ ...plane, ...runtimeField });
    expect(host).not.toHaveProperty('hostBackup');
  });

  test('a host of up keeps its format until the upgrade, and is the same afterwards', async () => {
    if (modules.settings) await released(modules.settings, 'writeUpSettings', { cluster, kubeletExtraArgs });
    if (modules.runtime) await released(modules.runtime, 'writeUpRuntime', runtimeEndpoint);
    const settings = isFirstVersion(commit)
      ? { cluster: defaultClusterConfiguration() }
      : { cluster, kubeletExtraArgs, hostBackup: { directory: '/disk' } };
    const host = singleHost(1, settings, '', modules.runtime && runtimeEndpoint);
    expect(readHost(paths)).toEqual(host);

    updateHost(paths, host);
    expect(existsSync(hostRecordPath(paths))).toBe(false);
    expect(readHost(paths)).toEqual(host);

    writeHost(paths, host);
    expect(existsSync(join(paths.config, 'settings.json'))).toBe(false);
    expect(readHost(paths)).toEqual(host);
  });
}
