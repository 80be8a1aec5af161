import { existsSync, globSync, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { configMaps } from '@wherry/api';
import { issue } from '@wherry/pki';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { damages } from '@wherry/harness/file-damage';
import { ensureControlPlaneCertificates } from '../../certs/certificates.ts';
import { ensureAdminBinding } from '../../certs/users/admin-user.ts';
import { clusterConfigurationMapName, defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import type { DaemonState } from '../../daemons/managers/daemon-manager.ts';
import { serviceFileFor, writeServiceFile } from '../../daemons/service-files.ts';
import { writeHost } from '../../host/host.ts';
import { openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { writeKubeconfigs } from '../../host/kubeconfigs/kubeconfigs.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { firstControlPlane } from '../create/init.ts';
import { findCurrentIdleRecord, idleRecordPath } from './idle-record.ts';
import { maintainHost } from './maintain.ts';
import { keepHostMaintained } from './maintenance-loop.ts';
import { recordIdleHost } from './record-idle-host.ts';

const now = new Date();
const later = (minutes: number): Date => new Date(now.getTime() + minutes * 60_000);
let paths: ClusterPaths;
let host: Host;
let api: TestApiserver;

beforeEach(async () => {
  paths = clusterPaths(temporaryFolder());
  mkdirSync(paths.run);
  const cluster = { ...defaultClusterConfiguration(), backup: undefined };
  const node = { nodeName: 'a', nodeIp: '127.0.0.1', runtimeEndpoint: `unix://${paths.home}/none.sock`, cluster };
  host = { ...firstControlPlane(node), complete: true };
  writeHost(paths, host);
  const { ca } = await ensureControlPlaneCertificates(paths, host, now);
  const serving = await issue(ca, { commonName: 'api', ipAddresses: ['127.0.0.1'], usages: ['server'] });
  api = await startTestApiserver({ tlsCert: serving.cert, tlsKey: serving.key, clientCa: ca.cert });
  const names = ['super-admin', 'admin', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'] as const;
  await writeKubeconfigs(paths, { ca, nodeName: 'a', servers: api.config.servers, now }, names);
  for (const daemon of hostDaemons(paths, host)) writeServiceFile(paths, serviceFileFor(daemon, undefined));
  await maintainHost(paths, () => undefined, now);
});
afterEach(() => api.close());

/** This process stands for the daemons. */
const record = (at = now): Promise<void> =>
  recordIdleHost(paths, at, { list: async () => [{ pid: process.pid } as DaemonState] });
const isIdle = async (at = now): Promise<boolean> => (await findCurrentIdleRecord(paths, at)) !== undefined;

test('an unchanged host needs no run for an hour, unless its clock goes back', async () => {
  await record();
  expect([await isIdle(later(59)), await isIdle(later(61)), await isIdle(later(-1))]).toEqual([true, false, false]);
});

test('the supervisor starts its first program when the record has expired', async () => {
  await record();
  const stop = new AbortController();
  vi.setSystemTime(later(50));
  onTestFinished(() => void vi.useRealTimers());
  await keepHostMaintained(paths, () => stop.abort(), stop.signal, {
    pause: async (delayMs) => {
      if (!stop.signal.aborted) vi.setSystemTime(Date.now() + delayMs);
    },
    runProgram: async () => 'has run',
  });
  expect(new Date()).toEqual(later(60));
});

test('a change of any file of the host voids the record', async () => {
  const files = globSync('**', { cwd: paths.home }).map((name) => join(paths.home, name));
  await record();
  const { inputs } = (await findCurrentIdleRecord(paths, now))!;
  expect(files.filter((file) => statSync(file).isFile() && !inputs.files.includes(file))).toEqual([]);
  for (const file of [join(paths.pki, 'etcd/peer.key'), idleRecordPath(paths)]) {
    for (const damage of Object.values(damages)) {
      expect(await isIdle()).toBe(true);
      damage(file);
      expect(await isIdle()).toBe(false);
      await maintainHost(paths, () => undefined, now);
      await record();
    }
  }
});

test('a change of the plan of a rotation, or of the binding of the administrator, voids the record', async () => {
  await using client = openHostClient(paths);
  await record();
  await client
    .resource(configMaps)
    .create({ metadata: { name: clusterConfigurationMapName, namespace: 'kube-system' } });
  expect(await isIdle()).toBe(false);
  await record();
  expect(await isIdle()).toBe(true);
  await ensureAdminBinding(client);
  await record();
  expect(await isIdle()).toBe(false);
});

test('a host is not idle with due certificates, with a due backup, or after a restore', async () => {
  await record(later(300 * 24 * 60));
  writeHost(paths, { ...host, cluster: { ...host.cluster, backup: { interval: '1h' } } });
  await record();
  writeHost(paths, { ...host, replacedStore: { atMs: now.getTime(), servers: [] } });
  await record();
  expect(existsSync(idleRecordPath(paths))).toBe(false);
});
