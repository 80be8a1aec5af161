import type { PersistentVolumeClaim, Pod } from '@wherry/api';
import { storageClassOf } from '@wherry/api/pod-logic';
import { ageOf } from '@wherry/command-line';
import type { Unstructured } from '../../resources/unstructured.ts';
import { DescriptionWriter, formatLocalTime, writeAnnotations, writeLabels } from './description-writer.ts';

const shortModes = { ReadWriteOnce: 'RWO', ReadOnlyMany: 'ROX', ReadWriteMany: 'RWX', ReadWriteOncePod: 'RWOP' };

export function describePersistentVolumeClaim(
  writer: DescriptionWriter,
  object: Unstructured,
  pods: readonly Pod[],
  now: Date,
): void {
  const claim = object as unknown as PersistentVolumeClaim;
  const { metadata, spec, status } = claim;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  writer.line(0, `StorageClass:\t${storageClassOf(claim)}`);
  writer.line(0, `Status:\t${formatPhase(status?.phase, metadata.deletionTimestamp, now)}`);
  writer.line(0, `Volume:\t${spec.volumeName ?? ''}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, `Finalizers:\t[${(metadata.finalizers ?? []).join(' ')}]`);
  writeStorage(writer, claim);
  const users = pods.filter((pod) => uses(pod, claim)).map((pod) => pod.metadata.name);
  writer.list(0, 'Used By', users);
  if (!status?.conditions?.length) return;
  writer.add('Conditions:\n  Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage\n');
  writer.line(1, '----\t------\t-----------------\t------------------\t------\t-------');
  for (const one of status.conditions) {
    const times = [one.lastProbeTime, one.lastTransitionTime].map(formatLocalTime);
    writer.line(1, [one.type, one.status, ...times, one.reason, one.message].join(' \t'));
  }
}

/** Adds the template of an ephemeral volume. */
export function writeClaimTemplate(writer: DescriptionWriter, claim: PersistentVolumeClaim): void {
  const inner = new DescriptionWriter();
  inner.line(0, `StorageClass:\t${storageClassOf(claim)}`);
  inner.line(0, `Volume:\t${claim.spec.volumeName ?? ''}`);
  const maps = new DescriptionWriter();
  writeLabels(maps, 'Labels', claim.metadata.labels);
  writeAnnotations(maps, 'Annotations', claim.metadata.annotations);
  // kubectl indents the values of these two maps too.
  inner.add(maps.source.replaceAll('\t', '\t    '));
  writeStorage(inner, claim);
  for (const line of inner.source.split('\n').slice(0, -1)) writer.line(2, line);
}

export function formatAccessModes(modes: readonly string[] = []): string {
  return Object.entries(shortModes)
    .filter(([mode]) => modes.includes(mode))
    .map(([, short]) => short)
    .join(',');
}

export function formatPhase(phase: string | undefined, deletionTimestamp: string | undefined, now: Date): string {
  return deletionTimestamp ? `Terminating (lasts ${ageOf(deletionTimestamp, now)})` : (phase ?? '');
}

function uses(pod: Pod, { metadata }: PersistentVolumeClaim): boolean {
  if (metadata.ownerReferences?.some(({ uid }) => uid === pod.metadata.uid)) return true;
  return pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === metadata.name) === true;
}

function writeStorage(writer: DescriptionWriter, { spec, status }: PersistentVolumeClaim): void {
  const { volumeName, volumeMode, dataSource } = spec;
  writer.line(0, `Capacity:\t${volumeName ? (status?.capacity?.['storage'] ?? '0') : ''}`);
  writer.line(0, `Access Modes:\t${volumeName ? formatAccessModes(status?.accessModes) : ''}`);
  if (volumeMode) writer.line(0, `VolumeMode:\t${volumeMode}`);
  if (!dataSource) return;
  writer.line(0, 'DataSource:');
  if (typeof dataSource.apiGroup === 'string') writer.line(1, `APIGroup:\t${dataSource.apiGroup}`);
  writer.line(1, `Kind:\t${dataSource.kind}`);
  writer.line(1, `Name:\t${dataSource.name}`);
}
