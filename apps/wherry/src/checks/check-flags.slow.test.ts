import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { defaultClusterConfiguration } from '../config/cluster-configuration.ts';
import { type DaemonName, daemonNames, evictionFlag } from '../config/extra-args.ts';
import { singleHost } from '../host/host.ts';
import { clusterPaths } from '../host/paths.ts';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { checkHostFlags } from './check-flags.ts';

const paths = clusterPaths(temporaryFolder(afterAll));

function check(daemons: readonly DaemonName[], name: string, value: string): Promise<void> {
  const of = (daemon: DaemonName) => ({ extraArgs: daemons.includes(daemon) ? [{ name, value }] : [] });
  const cluster = {
    ...defaultClusterConfiguration(),
    apiServer: of('apiserver'),
    controllerManager: of('controller-manager'),
    scheduler: of('scheduler'),
    proxy: of('kube-proxy'),
  };
  return checkHostFlags(paths, singleHost(1, { cluster, kubeletExtraArgs: of('kubelet').extraArgs }, '127.0.0.1'));
}

test('all daemons accept valid flags on a host that has no certificates yet', async () => {
  await check(daemonNames, 'v', '2');
  expect(readdirSync(paths.home)).toEqual([]);
}, 180_000);

test('the eviction flag of named clusters starts no process, but another value does', async () => {
  const started = vi.fn();
  subscribe('child_process', started);
  onTestFinished(() => void unsubscribe('child_process', started));
  await check(['kubelet'], evictionFlag.name, evictionFlag.value);
  expect(started).toHaveBeenCalledTimes(0);
  await check(['kubelet'], evictionFlag.name, 'memory.available<200Mi');
  expect(started).toHaveBeenCalledTimes(1);
}, 180_000);

test.each<[DaemonName, string, string, string]>([
  ['apiserver', 'enable-admission-plugins', 'Other', 'enable-admission-plugins plugin "Other" is unknown'],
  [
    'apiserver',
    'audit-log-path',
    'a.log',
    `--audit-log-path: a.log must be an absolute path, such as ${resolve('a.log')}`,
  ],
  ['controller-manager', 'controllers', 'other', '"other" is not in the list of known controllers'],
  [
    'scheduler',
    'leader-elekt',
    'true',
    'unknown flag --leader-elekt; "wherry settings flags scheduler" lists all flags',
  ],
  ['scheduler', 'leader-elect-retry-period', '1h', 'renewDeadline must be greater'],
  ['scheduler', 'config', '/missing.yaml', '--config: /missing.yaml does not exist on this host'],
  ['kubelet', 'config', 'package.json', '--config: package.json must be an absolute path'],
  ['kubelet', 'register-with-taints', 'a', 'invalid taint spec'],
  ['kube-proxy', 'nodeport-addresses', 'a', 'invalid CIDR address'],
])('a new host refuses %s.%s=%s', { timeout: 180_000 }, async (daemon, name, value, message) => {
  await expect(check([daemon], name, value)).rejects.toThrow(`${daemon}: ${message}`);
});
