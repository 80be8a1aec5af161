import {
  isNodeOutOfService,
  nodes,
  persistentVolumes,
  uniqueVolumeName,
  volumeAttachments,
  type VolumeAttachment,
} from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import { Counter, Gauge, Histogram, storageBuckets, type Registry } from '@wherry/daemon/metrics';
import { csiPluginName } from '../persistent-volume/metrics.ts';
import { PendingOperations } from '../persistent-volume/pending-operations.ts';
import type { Cache, ReconcileObserver, ReconcileResult } from '../runner/controller.ts';
import { isManaged } from './node-volumes.ts';
import { usersOf, type AttachView } from './view.ts';

/** Counts wanted and attached volumes, and measures the work of external attachers. */
export class AttachmentMetrics implements ReconcileObserver<AttachView> {
  readonly #pending = new PendingOperations();
  readonly #durations: Histogram;
  readonly #forcedDetaches: Counter;

  constructor(registry: Registry, cache: Cache) {
    registerGauges(registry, cache);
    this.#durations = new Histogram({
      name: 'storage_operation_duration_seconds',
      help: 'Seconds until the attacher has reported the result of an attempt to attach or detach a volume.',
      labelNames: ['volume_plugin', 'operation_name', 'status', 'migrated'],
      buckets: storageBuckets,
      registers: [registry],
    });
    this.#forcedDetaches = new Counter({
      name: 'attach_detach_controller_attachdetach_controller_forced_detaches',
      help: 'Number of volumes that were detached although their node had not unmounted them.',
      labelNames: ['reason'],
      registers: [registry],
    });
  }

  attachmentChanged(old: VolumeAttachment | undefined, attachment: VolumeAttachment | undefined): void {
    if (old !== undefined) this.#endAttempt(old, attachment);
    if (attachment !== undefined && (isLeaving(attachment) || attachment.status?.attached !== true))
      this.#pending.begin(attachment, csiPluginName(attachment.spec.attacher));
  }

  reconciled({ view, plan, hasFailed }: ReconcileResult<AttachView>): void {
    if (hasFailed) return;
    const deleted = new Set(plan.delete?.map(({ name }) => name));
    for (const { spec } of view.attachments.filter(({ metadata }) => deleted.has(metadata.name))) {
      const node = view.nodes.get(spec.nodeName);
      if (node && !node.status?.volumesInUse?.includes(uniqueVolumeName(view.id))) continue;
      this.#forcedDetaches.inc({ reason: node && isNodeOutOfService(node) ? 'out-of-service' : 'timeout' });
    }
  }

  #endAttempt(old: VolumeAttachment, attachment: VolumeAttachment | undefined): void {
    const pending = this.#pending.get(old);
    const status = outcomeOf(old, attachment);
    if (pending === undefined || status === undefined) return;
    this.#pending.end(old);
    const operation = isLeaving(old) ? 'volume_detach' : 'volume_attach';
    const labels = { volume_plugin: pending.plugin, operation_name: operation, status, migrated: 'false' };
    this.#durations.observe(labels, pending.seconds);
  }
}

/** Returns the result of the attempt for which `old` was waiting, or undefined if the attempt goes on. */
function outcomeOf(
  old: VolumeAttachment,
  attachment: VolumeAttachment | undefined,
): 'success' | 'fail-unknown' | undefined {
  if (attachment === undefined) return isLeaving(old) ? 'success' : 'fail-unknown';
  if (!isLeaving(old) && attachment.status?.attached === true) return 'success';
  if (!isLeaving(old) && isLeaving(attachment)) return 'fail-unknown';
  const field = isLeaving(old) ? 'detachError' : 'attachError';
  const error = attachment.status?.[field];
  return error === undefined || deepEqual(error, old.status?.[field]) ? undefined : 'fail-unknown';
}

function isLeaving({ metadata }: VolumeAttachment): boolean {
  return metadata.deletionTimestamp !== undefined;
}

function registerGauges(registry: Registry, cache: Cache): void {
  new Gauge({
    name: 'attachdetach_controller_total_volumes',
    help: 'Number of attachments that pods need, and of those that exist.',
    labelNames: ['plugin_name', 'state'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { plugin } of wantedAttachments(cache))
        this.inc({ plugin_name: plugin, state: 'desired_state_of_world' });
      for (const { spec, status } of cache.list(volumeAttachments))
        if (status?.attached) this.inc({ plugin_name: csiPluginName(spec.attacher), state: 'actual_state_of_world' });
    },
  });
  new Gauge({
    name: 'storage_count_attachable_volumes_in_use',
    help: 'Number of attachments that the pods of a node need.',
    labelNames: ['node', 'volume_plugin'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { node, plugin } of wantedAttachments(cache)) this.inc({ node, volume_plugin: plugin });
    },
  });
}

function wantedAttachments(cache: Cache): Iterable<{ node: string; plugin: string }> {
  const wanted = new Map<string, { node: string; plugin: string }>();
  for (const volume of cache.list(persistentVolumes)) {
    const { csi } = volume.spec;
    if (csi === undefined) continue;
    for (const { pod } of usersOf(volume, cache)) {
      const node = pod.spec.nodeName ?? '';
      if (isManaged(cache.get(nodes, node)))
        wanted.set(`${node}/${uniqueVolumeName(csi)}`, { node, plugin: csiPluginName(csi.driver) });
    }
  }
  return wanted.values();
}
