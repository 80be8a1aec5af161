import { tmpdir } from 'node:os';
import type { Pod, Volume } from '@wherry/api';
import { Registry } from '@wherry/daemon/metrics';
import { expect, test } from 'vitest';
import type { StatsSources } from '../stats/stats-sources.ts';
import { registerVolumeMetrics } from './volume-metrics.ts';

test('the volumes of claims are measured, except those of a file server', async () => {
  const paths = new Map([
    ['data', tmpdir()],
    ['cache', tmpdir()],
    ['shared', '/var/lib/wherry/kubelet/pods/u1/volumes/kubernetes.io~nfs/shared'],
    ['gone', '/does/not/exist'],
  ]);
  const claim = (name: string): Volume => ({ name, persistentVolumeClaim: { claimName: `${name}-claim` } });
  const volumes = [claim('data'), claim('shared'), claim('gone'), { name: 'cache', emptyDir: {} }];
  const pod: Pod = { metadata: { name: 'web', namespace: 'shop', uid: 'u1' }, spec: { containers: [], volumes } };
  const directories = async (measured: readonly string[]) => {
    expect(measured).toEqual([]);
    return new Map();
  };
  const parts = { volumes: { pathsOf: () => paths }, disk: { directories } } as unknown as StatsSources;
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
    'volume_manager_total_volumes{plugin_name="kubernetes.io/local-volume",state="desired_state_of_world"} 3',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/local-volume",state="actual_state_of_world"} 3',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/empty-dir",state="desired_state_of_world"} 1',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/empty-dir",state="actual_state_of_world"} 1',
  ]);
  pods.length = 0;
  await new Promise(setImmediate);
  expect(await lines()).toEqual([]);
});
