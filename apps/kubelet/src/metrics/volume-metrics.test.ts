import { tmpdir } from 'node:os';
import type { Pod, Volume } from '@wherry/api';
import { Registry } from '@wherry/daemon/metrics';
import { expect, test } from 'vitest';
import type { StatsSources } from '../stats/stats-sources.ts';
import { emptyDirPlugin } from '../volumes/empty-dir.ts';
import { LocalPlugin } from '../volumes/local.ts';
import { NfsPlugin } from '../volumes/nfs/nfs-plugin.ts';
import { VolumeManager } from '../volumes/volume-manager.ts';
import { registerVolumeMetrics } from './volume-metrics.ts';

test('the volumes of claims are measured, except those of a file server', async () => {
  const ready = new Map([
    ['data', { path: tmpdir(), plugin: new LocalPlugin() }],
    ['cache', { path: tmpdir(), plugin: emptyDirPlugin }],
    ['shared', { path: tmpdir(), plugin: new NfsPlugin(tmpdir()) }],
    ['gone', { path: '/does/not/exist', plugin: new LocalPlugin() }],
  ]);
  const manager = Object.assign(new VolumeManager(tmpdir()), { readyVolumes: () => ready });
  const claim = (name: string): Volume => ({ name, persistentVolumeClaim: { claimName: `${name}-claim` } });
  const volumes = [claim('data'), claim('shared'), claim('gone'), { name: 'cache', emptyDir: {} }];
  const containers = [{ name: 'app', volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })) }];
  volumes.push(claim('unused'));
  const pod: Pod = { metadata: { name: 'web', namespace: 'shop', uid: 'u1' }, spec: { containers, volumes } };
  const directories = async (measured: readonly string[]) => {
    expect(measured).toEqual([]);
    return new Map();
  };
  const parts = { volumes: manager, disk: { directories } } as unknown as StatsSources;
  const registry = new Registry();
  const pods = [pod];
  registerVolumeMetrics(registry, parts, () => pods);
  const lines = async (start = /^kube/): Promise<string[]> =>
    (await registry.metrics()).split('\n').filter((line) => start.test(line));
  const found = await lines();
  expect(found).toHaveLength(6);
  const labels = '{namespace="shop",persistentvolumeclaim="data-claim"}';
  expect(found[0]).toMatch(new RegExp(`^kubelet_volume_stats_capacity_bytes${labels} [1-9]\\d*$`));
  expect(await lines(/^volume_manager/)).toEqual([
    'volume_manager_total_volumes{plugin_name="kubernetes.io/local-volume",state="desired_state_of_world"} 2',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/local-volume",state="actual_state_of_world"} 2',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/nfs",state="desired_state_of_world"} 1',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/nfs",state="actual_state_of_world"} 1',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/empty-dir",state="desired_state_of_world"} 1',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/empty-dir",state="actual_state_of_world"} 1',
  ]);
  pods.length = 0;
  await new Promise(setImmediate);
  expect(await lines()).toEqual([]);
});
