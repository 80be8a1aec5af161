import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { freePort } from '@wherry/harness/free-port';
import type { Component } from '../../config/host.ts';
import type { DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import { waitUntilHealthy } from '../../daemons/managers/health.ts';
import { supervisorManager } from '../../daemons/managers/supervisor-manager.ts';
import { writeKubeconfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import { clusterPaths, type ClusterPaths } from '../../host/paths.ts';
import { replaceDaemons } from './replace-daemons.ts';

let cluster: TestApiserver;
let home: string;
let paths: ClusterPaths;
let services: DaemonManager;
let port: number;

beforeAll(async () => {
  cluster = await startTestApiserver();
  home = mkdtempSync(join(tmpdir(), 'wherry-settings-'));
  paths = clusterPaths(home);
  mkdirSync(paths.config, { recursive: true });
  const { ca = '', cert = '', key = '', servers } = cluster.config;
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  const user = { 'client-certificate-data': base64(cert), 'client-key-data': base64(key) };
  writeKubeconfig(paths, 'scheduler', ca, servers, user);
  services = supervisorManager(paths);
  port = await freePort();
});
afterAll(async () => {
  for (const { name } of (await services?.list()) ?? []) await services.remove(name);
  await cluster?.close();
  rmSync(home, { recursive: true, force: true });
});

const scheduler = (...flags: string[]): Component => ({
  name: 'scheduler',
  args: [`--kubeconfig=${join(paths.config, 'scheduler.kubeconfig')}`, `--secure-port=${port}`, ...flags],
  health: { url: `https://127.0.0.1:${port}`, path: '/healthz' },
});

const run = async (component: Component): Promise<void> => {
  await services.ensure(component);
  await waitUntilHealthy(services, component, { maxRestarts: 1 });
};
const commandOf = async (): Promise<string[] | undefined> => (await services.list())[0]?.command;

test('a supervised daemon gets new flags, and the old ones again if it does not work with them', async () => {
  await run(scheduler());
  expect(await replaceDaemons([scheduler()], [scheduler('--v=2')], run)).toEqual(['scheduler']);
  expect(await commandOf()).toContain('--v=2');
  // The daemon accepts the flag, but ends because the file has no cluster.
  const empty = join(home, 'empty.kubeconfig');
  writeFileSync(empty, '{}');
  const broken = scheduler(`--kubeconfig=${empty}`);
  await expect(replaceDaemons([scheduler('--v=2')], [broken], run)).rejects.toThrow(/^scheduler does not work with/);
  expect(await commandOf()).toContain('--v=2');
  expect(await commandOf()).not.toContain(`--kubeconfig=${empty}`);
}, 120_000);
