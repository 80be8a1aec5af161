import { mkdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hostDaemons } from '../daemons/host-daemons.ts';
import { singleHost } from '../host/host.ts';
import { clusterPaths } from '../host/paths.ts';
import { daemonCommandLine } from '../host/processes/processes.ts';
import { apiserverDataFolder, countControlPlanes } from '../host/store-folders.ts';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { defaultClusterConfiguration } from './cluster-configuration.ts';
import { controlPlaneAt, desiredControlPlanes } from './control-plane.ts';

const paths = clusterPaths('/nowhere');
const of = (count: number) =>
  hostDaemons(paths, {
    ...singleHost(count, { cluster: defaultClusterConfiguration() }, '192.0.2.1'),
    nodeName: 'host',
  });
const flagsOf = (args: readonly string[]) => new Map(args.map((arg) => arg.split(/=(.*)/s) as [string, string]));

test('runs one of each daemon by default', () => {
  expect(of(1).map(({ name }) => name)).toEqual([
    'apiserver',
    'controller-manager',
    'scheduler',
    'kubelet',
    'kube-proxy',
  ]);
});

test('runs several apiservers, two of each daemon with leader election, and one of each node daemon', () => {
  expect(of(3).map(({ name }) => name)).toEqual([
    'apiserver',
    'apiserver-2',
    'apiserver-3',
    'controller-manager',
    'controller-manager-2',
    'scheduler',
    'scheduler-2',
    'kubelet',
    'kube-proxy',
  ]);
  const programs = of(3).map((component) => daemonCommandLine(component)[1]!.replace(/^.*apps\//, ''));
  expect(programs.slice(0, 5)).toEqual([
    ...Array<string>(3).fill('apiserver/src/main.ts'),
    ...Array<string>(2).fill('controller-manager/src/main.ts'),
  ]);
});

test('gives each apiserver its own ports and folder', () => {
  const seen = of(3).flatMap(({ args, health }) => {
    const flags = flagsOf(args);
    return [health.url, flags.get('--data-dir'), flags.get('--etcd-listen-client-urls')].filter(Boolean);
  });
  expect(new Set(seen).size).toBe(seen.length);
  expect(controlPlaneAt(2, 'host')).toMatchObject({ url: 'https://127.0.0.1:6445', peerUrl: 'https://127.0.0.1:2400' });
});

test('does not change the flags of existing apiservers when another one is added', () => {
  for (const index of [0, 1, 2]) expect(of(7)[index]).toEqual(of(index + 1)[index]);
  const flags = flagsOf(of(3)[2]!.args);
  expect(flags.get('--etcd-initial-cluster')).toBe(
    'host=https://127.0.0.1:2380,host-2=https://127.0.0.1:2390,host-3=https://127.0.0.1:2400',
  );
  expect(flags.get('--etcd-initial-cluster-state')).toBe('existing');
});

test('keeps the number of control planes by default, and refuses to remove any', () => {
  expect([desiredControlPlanes(undefined, 0), desiredControlPlanes(undefined, 3), desiredControlPlanes(3, 1)]).toEqual([
    1, 3, 3,
  ]);
  expect(() => desiredControlPlanes(1, 3)).toThrow(
    'this host has 3 control planes, and "wherry up" cannot remove any of them',
  );
  for (const count of [0, -1, 8, 1.5]) expect(() => desiredControlPlanes(count, 0)).toThrow('from 1 to 7');
});

test('counts the control planes by their folders', () => {
  const home = temporaryFolder();
  const paths = clusterPaths(home);
  expect(countControlPlanes(paths)).toBe(0);
  for (const index of [0, 1]) mkdirSync(apiserverDataFolder(paths, controlPlaneAt(index, '')), { recursive: true });
  expect(countControlPlanes(paths)).toBe(2);
});

test('evicts no pods because of a full disk, because the host is a machine that people work on', () => {
  const kubelet = of(1).find(({ name }) => name === 'kubelet');
  expect(flagsOf(kubelet?.args ?? []).get('--eviction-hard')).toBe('memory.available<100Mi');
});
