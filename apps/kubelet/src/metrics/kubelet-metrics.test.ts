import { Registry } from '@wherry/daemon/metrics';
import { expect, test } from 'vitest';
import { KubeletMetrics } from './kubelet-metrics.ts';

/** Returns the lines with a count, without those of other metrics. */
async function counts(registry: Registry): Promise<string[]> {
  return (await registry.metrics())
    .split('\n')
    .filter((line) => /^[a-z_]+(_count|_total|evictions)({.*})? [^0]/.test(line));
}

test('the work of the kubelet has upstream’s names', async () => {
  const registry = new Registry();
  const metrics = new KubeletMetrics(registry);
  let nowMs = 0;
  const list = async (): Promise<void> => void (nowMs += 1_000);
  await metrics.relist(list, () => nowMs);
  await metrics.relist(list, () => nowMs);
  metrics.podStarted(2);
  metrics.podSynced('create', 0.1);
  metrics.runtimeOperation('start_container', 0.1, true);
  metrics.volumeMounted('empty-dir', 0.1, false, 3);
  metrics.podEvicted('memory.available');
  metrics.imageRemoved('age');
  expect(await counts(registry)).toEqual([
    'kubelet_pleg_relist_duration_seconds_count 2',
    'kubelet_pleg_relist_interval_seconds_count 1',
    'kubelet_pod_start_duration_seconds_count 1',
    'kubelet_pod_worker_duration_seconds_count{operation_type="create"} 1',
    'kubelet_runtime_operations_total{operation_type="start_container"} 1',
    'kubelet_runtime_operations_errors_total{operation_type="start_container"} 1',
    'kubelet_runtime_operations_duration_seconds_count{operation_type="start_container"} 1',
    'storage_operation_duration_seconds_count{volume_plugin="kubernetes.io/empty-dir",operation_name="volume_mount",status="success",migrated="false"} 1',
    'volume_operation_total_seconds_count{plugin_name="kubernetes.io/empty-dir",operation_name="overall_volume_mount"} 1',
    'kubelet_evictions{eviction_signal="memory.available"} 1',
    'kubelet_image_garbage_collected_total{reason="age"} 1',
  ]);
  expect(await registry.metrics()).toContain('\nkubelet_pleg_last_seen_seconds 2\n');
});
