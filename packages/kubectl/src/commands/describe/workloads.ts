import type {
  DaemonSet,
  Deployment,
  PersistentVolumeClaim,
  Pod,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from '@wherry/api';
import { storageClassOf } from '@wherry/api/pod-logic';
import { sortKeys } from '../../json.ts';
import { podTemplateOfReplicaSet } from '../../resources/pods.ts';
import type { Unstructured } from '../../resources/unstructured.ts';
import {
  writeAnnotations,
  writeControlledBy,
  formatLabelSelector,
  formatSelector,
  writeLabels,
  formatLocalTime,
  type DescriptionWriter,
} from './description-writer.ts';
import { writePodTemplate } from './pod-template.ts';

export function describeDeployment(
  writer: DescriptionWriter,
  object: Unstructured,
  replicaSets: readonly ReplicaSet[],
): void {
  const deployment = object as unknown as Deployment;
  const { metadata, spec } = deployment;
  const status = deployment.status ?? {};
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  writer.line(0, `CreationTimestamp:\t${formatLocalTime(metadata.creationTimestamp)}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, `Selector:\t${formatLabelSelector(spec.selector)}`);
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0, unavailableReplicas = 0 } = status;
  writer.line(
    0,
    `Replicas:\t${spec.replicas ?? 1} desired | ${updatedReplicas} updated | ${replicas} total | ${availableReplicas} available | ${unavailableReplicas} unavailable`,
  );
  writer.line(0, `StrategyType:\t${spec.strategy?.type ?? ''}`);
  writer.line(0, `MinReadySeconds:\t${spec.minReadySeconds ?? 0}`);
  const rolling = spec.strategy?.rollingUpdate;
  if (rolling) {
    writer.line(0, `RollingUpdateStrategy:\t${rolling.maxUnavailable} max unavailable, ${rolling.maxSurge} max surge`);
  }
  writePodTemplate(writer, spec.template);
  writeConditions(writer, status.conditions);
  const owned = replicaSets.filter((rs) => rs.metadata.ownerReferences?.some((o) => o.uid === metadata.uid));
  const template = JSON.stringify(sortKeys(spec.template));
  const current = owned.find((rs) => JSON.stringify(sortKeys(podTemplateOfReplicaSet(rs))) === template);
  if (owned.length > 0 || current) {
    writer.line(0, `OldReplicaSets:\t${formatReplicaSets(owned.filter((rs) => rs !== current))}`);
    writer.line(0, `NewReplicaSet:\t${formatReplicaSets(current ? [current] : [])}`);
  }
}

function formatReplicaSets(sets: readonly ReplicaSet[]): string {
  if (sets.length === 0) return '<none>';
  return sets
    .map((rs) => `${rs.metadata.name} (${rs.status?.replicas ?? 0}/${rs.spec?.replicas ?? 1} replicas created)`)
    .join(', ');
}

export function describeReplicaSet(writer: DescriptionWriter, object: Unstructured, pods: readonly Pod[]): void {
  const replicaSet = object as unknown as ReplicaSet;
  const { metadata, spec } = replicaSet;
  const status = replicaSet.status;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  writer.line(0, `Selector:\t${formatLabelSelector(spec.selector)}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writeControlledBy(writer, object);
  writer.line(0, `Replicas:\t${status?.replicas ?? 0} current / ${spec.replicas ?? 1} desired`);
  writer.line(0, `Pods Status:\t${formatPodPhases(object, pods)}`);
  writePodTemplate(writer, spec.template);
  writeConditions(writer, status?.conditions);
}

/** Returns the number of pods per phase, such as `1 Running / 0 Waiting / 0 Succeeded / 0 Failed`. */
export function formatPodPhases(object: Unstructured, pods: readonly Pod[]): string {
  const owned = pods.filter((pod) => pod.metadata.ownerReferences?.some((o) => o.uid === object.metadata.uid));
  const count = (phase: string): number => owned.filter((pod) => pod.status?.phase === phase).length;
  return `${count('Running')} Running / ${count('Pending')} Waiting / ${count('Succeeded')} Succeeded / ${count('Failed')} Failed`;
}

export function describeDaemonSet(writer: DescriptionWriter, object: Unstructured, pods: readonly Pod[]): void {
  const { metadata, spec, status } = object as unknown as DaemonSet;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  writer.line(0, `Selector:\t${formatLabelSelector(spec.selector)}`);
  writer.line(0, `Node-Selector:\t${formatSelector(spec.template.spec?.nodeSelector)}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, `Desired Number of Nodes Scheduled: ${status?.desiredNumberScheduled ?? 0}`);
  writer.line(0, `Current Number of Nodes Scheduled: ${status?.currentNumberScheduled ?? 0}`);
  writer.line(0, `Number of Nodes Scheduled with Up-to-date Pods: ${status?.updatedNumberScheduled ?? 0}`);
  writer.line(0, `Number of Nodes Scheduled with Available Pods: ${status?.numberAvailable ?? 0}`);
  writer.line(0, `Number of Nodes Misscheduled: ${status?.numberMisscheduled ?? 0}`);
  writer.line(0, `Pods Status:\t${formatPodPhases(object, pods)}`);
  writePodTemplate(writer, spec.template);
}

export function describeStatefulSet(writer: DescriptionWriter, object: Unstructured, pods: readonly Pod[]): void {
  const { metadata, spec, status } = object as unknown as StatefulSet;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  writer.line(0, `CreationTimestamp:\t${formatLocalTime(metadata.creationTimestamp)}`);
  writer.line(0, `Selector:\t${formatLabelSelector(spec.selector)}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  if (spec.serviceName) writer.line(0, `Service Name:\t${spec.serviceName}`);
  if (spec.podManagementPolicy) writer.line(0, `Pod Management Policy:\t${spec.podManagementPolicy}`);
  writer.line(0, `Replicas:\t${spec.replicas ?? 1} desired | ${status?.replicas ?? 0} total`);
  writer.line(0, `Update Strategy:\t${spec.updateStrategy?.type ?? ''}`);
  const rolling = spec.updateStrategy?.rollingUpdate;
  if (rolling?.partition !== undefined) writer.line(1, `Partition:\t${rolling.partition}`);
  if (rolling?.maxUnavailable !== undefined) writer.line(1, `MaxUnavailable:\t${rolling.maxUnavailable}`);
  const retention = spec.persistentVolumeClaimRetentionPolicy;
  if (retention !== undefined) {
    writer.line(0, 'Persistent Volume Claim Retention Policy:');
    writer.line(1, `WhenDeleted:\t${retention.whenDeleted ?? ''}`);
    writer.line(1, `WhenScaled:\t${retention.whenScaled ?? ''}`);
  }
  writer.line(0, `Pods Status:\t${formatPodPhases(object, pods)}`);
  writePodTemplate(writer, spec.template);
  writeVolumeClaims(writer, spec.volumeClaimTemplates ?? []);
}

function writeVolumeClaims(writer: DescriptionWriter, claims: readonly PersistentVolumeClaim[]): void {
  if (claims.length === 0) {
    writer.line(0, 'Volume Claims:\t<none>');
    return;
  }
  writer.line(0, 'Volume Claims:');
  for (const { metadata, spec } of claims) {
    writer.line(1, `Name:\t${metadata.name}`);
    writer.line(1, `StorageClass:\t${storageClassOf({ metadata, spec })}`);
    writeLabels(writer, '  Labels', metadata.labels);
    writeLabels(writer, '  Annotations', metadata.annotations);
    writer.line(1, `Capacity:\t${spec.resources?.requests?.['storage'] ?? '<default>'}`);
    writer.line(1, `Access Modes:\t[${(spec.accessModes ?? []).join(' ')}]`);
  }
}

export function describeReplicationController(
  writer: DescriptionWriter,
  object: Unstructured,
  pods: readonly Pod[],
): void {
  const { metadata, spec, status } = object as unknown as ReplicationController;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  writer.line(0, `Selector:\t${formatSelector(spec.selector)}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writeControlledBy(writer, object);
  writer.line(0, `Replicas:\t${status?.replicas ?? 0} current / ${spec.replicas ?? 1} desired`);
  writer.line(0, `Pods Status:\t${formatPodPhases(object, pods)}`);
  writePodTemplate(writer, spec.template);
  writeConditions(writer, status?.conditions);
}

/** Adds a table with type, status and reason of each condition. */
function writeConditions(
  writer: DescriptionWriter,
  conditions: readonly { type: string; status: string; reason?: string | undefined }[] | undefined,
): void {
  if (!conditions?.length) return;
  writer.add('Conditions:\n  Type\tStatus\tReason\n  ----\t------\t------\n');
  for (const { type, status, reason } of conditions) writer.line(1, `${type} \t${status}\t${reason ?? ''}`);
}
