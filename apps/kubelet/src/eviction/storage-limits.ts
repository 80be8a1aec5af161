import { quantityValue } from '@wherry/apimachinery';
import { podLimits, type Container, type Pod } from '@wherry/api';
import { initContainers, isSidecar } from '../pod/state/pod-properties.ts';
import { diskBytes, type PodUsage } from './pod-usage.ts';
import { formatAmount } from './thresholds.ts';

/** A limit for local storage that a pod exceeds. */
export interface ExceededStorageLimit {
  /** Value of the label `eviction_signal` in the metric kubelet_evictions, as in upstream. */
  readonly signal: 'emptydirfs.limit' | 'ephemeralpodfs.limit' | 'ephemeralcontainerfs.limit';
  readonly message: string;
}

/** Reports whether the pod has a limit for local storage, so that its files must be measured. */
export function hasStorageLimit(pod: Pod): boolean {
  const hasLimit = limitsOf(appsAndSidecars(pod)).length > 0;
  return hasLimit || (pod.spec.volumes ?? []).some(({ emptyDir }) => emptyDir?.sizeLimit !== undefined);
}

/**
 * Finds a limit for local storage that the pod exceeds: that of an emptyDir volume, of the pod as a whole or of a
 * container.
 * @param hasImageFs whether images have their own filesystem. As in upstream, files on it do not count for the limit of
 * a container.
 */
export function findExceededStorageLimit(usage: PodUsage, hasImageFs: boolean): ExceededStorageLimit | undefined {
  const { pod, containers, volumes } = usage;
  for (const { name, emptyDir } of pod.spec.volumes ?? []) {
    const limit = emptyDir?.sizeLimit;
    if (limit === undefined || quantityValue(limit) <= 0 || (volumes.get(name) ?? 0) <= quantityValue(limit)) continue;
    const message = `Usage of EmptyDir volume "${name}" exceeds the limit "${limit}". `;
    return { signal: 'emptydirfs.limit', message };
  }
  // The limit of a sidecar alone does not limit the other containers.
  const hasTotal = limitsOf(pod.spec.containers).length > 0;
  const total = podLimits(pod).ephemeralStorageBytes;
  if (hasTotal && diskBytes(usage, { rootfs: true, logsAndVolumes: true }) > total) {
    const message = `Pod ephemeral local storage usage exceeds the total limit of containers ${formatAmount(total)}. `;
    return { signal: 'ephemeralpodfs.limit', message };
  }
  const exceeded = limitsOf(appsAndSidecars(pod)).find(({ name, bytes }) => {
    const found = containers.find((container) => container.name === name);
    return found !== undefined && found.logBytes + (hasImageFs ? 0 : found.rootfsBytes) > bytes;
  });
  if (exceeded === undefined) return undefined;
  const message = `Container ${exceeded.name} exceeded its local ephemeral storage limit "${exceeded.text}". `;
  return { signal: 'ephemeralcontainerfs.limit', message };
}

function appsAndSidecars(pod: Pod): Container[] {
  return [...pod.spec.containers, ...initContainers(pod).filter(isSidecar)];
}

function limitsOf(containers: readonly Container[]): { name: string; text: string; bytes: number }[] {
  return containers.flatMap(({ name, resources }) => {
    const text = resources?.limits?.['ephemeral-storage'];
    return text === undefined || quantityValue(text) === 0 ? [] : { name, text, bytes: quantityValue(text) };
  });
}
