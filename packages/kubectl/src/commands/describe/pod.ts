import type { Pod } from '@wherry/api';
import { humanDuration } from '@wherry/basics';
import { fieldAt, type Unstructured } from '../../resources/unstructured.ts';
import { writeContainers, writeResources } from './containers.ts';
import {
  writeAnnotations,
  writeControlledBy,
  writeLabels,
  formatLocalTime,
  type DescriptionWriter,
} from './description-writer.ts';
import { writeSpreadConstraints, writeTolerations } from './pod-template.ts';
import { writeVolumes } from './volumes.ts';

export function describePod(writer: DescriptionWriter, object: Unstructured, now: Date): void {
  const pod = object as unknown as Pod;
  const { metadata, spec } = pod;
  const status = pod.status ?? {};
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  if (spec.priority !== undefined) writer.line(0, `Priority:\t${spec.priority}`);
  if (spec.priorityClassName) writer.line(0, `Priority Class Name:\t${spec.priorityClassName}`);
  if (spec.runtimeClassName) writer.line(0, `Runtime Class Name:\t${spec.runtimeClassName}`);
  if (spec.serviceAccountName) writer.line(0, `Service Account:\t${spec.serviceAccountName}`);
  writer.line(0, `Node:\t${spec.nodeName ? `${spec.nodeName}/${status.hostIP ?? ''}` : '<none>'}`);
  if (status.startTime) writer.line(0, `Start Time:\t${formatLocalTime(status.startTime)}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writePhase(writer, pod, now);
  writeAddresses(writer, pod);
  writeControlledBy(writer, object);
  if (status.nominatedNodeName) writer.line(0, `NominatedNodeName:\t${status.nominatedNodeName}`);
  if (spec.resources) {
    writer.line(0, 'Resources:');
    writeResources(writer, 1, spec.resources);
  }
  const fieldValue = (path: string): string => metadataValue(object, path);
  if (spec.initContainers?.length) {
    const statuses = status.initContainerStatuses;
    writeContainers(writer, 'Init Containers', spec.initContainers, { space: '', statuses, fieldValue });
  }
  writeContainers(writer, 'Containers', spec.containers, { space: '', statuses: status.containerStatuses, fieldValue });
  if (spec.ephemeralContainers?.length) {
    const statuses = status.ephemeralContainerStatuses;
    writeContainers(writer, 'Ephemeral Containers', spec.ephemeralContainers, { space: '', statuses, fieldValue });
  }
  writeConditions(writer, pod);
  writeVolumes(writer, spec.volumes, '');
  if (status.qosClass) writer.line(0, `QoS Class:\t${status.qosClass}`);
  writeLabels(writer, 'Node-Selectors', spec.nodeSelector);
  writeTolerations(writer, 'Tolerations', spec.tolerations);
  writeSpreadConstraints(writer, 0, spec);
}

function writePhase(writer: DescriptionWriter, pod: Pod, now: Date): void {
  const { phase = '', reason, message } = pod.status ?? {};
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
  if (deletionTimestamp && phase !== 'Succeeded' && phase !== 'Failed') {
    writer.line(0, `Status:\tTerminating (lasts ${humanDuration(now.getTime() - Date.parse(deletionTimestamp))})`);
    writer.line(0, `Termination Grace Period:\t${deletionGracePeriodSeconds ?? 0}s`);
  } else {
    writer.line(0, `Status:\t${phase}`);
  }
  if (reason) writer.line(0, `Reason:\t${reason}`);
  if (message) writer.line(0, `Message:\t${message}`);
  const seccomp = pod.spec.securityContext?.seccompProfile;
  if (seccomp) writer.line(0, `SeccompProfile:\t${seccomp.type}`);
  if (seccomp?.type === 'Localhost') writer.line(0, `LocalhostProfile:\t${seccomp.localhostProfile}`);
}

function writeAddresses(writer: DescriptionWriter, pod: Pod): void {
  const { podIP, podIPs } = pod.status ?? {};
  writer.line(0, `IP:\t${podIP ?? ''}`);
  writer.line(0, `IPs:${podIPs?.length ? '' : '\t<none>'}`);
  for (const { ip } of podIPs ?? []) writer.line(1, `IP:\t${ip}`);
}

function writeConditions(writer: DescriptionWriter, pod: Pod): void {
  const conditions = pod.status?.conditions ?? [];
  const gates = pod.spec.readinessGates ?? [];
  if (gates.length > 0) {
    writer.add('Readiness Gates:\n  Type\tStatus\n');
    for (const { conditionType } of gates) {
      const status = conditions.find((c) => c.type === conditionType)?.status ?? '<none>';
      writer.line(1, `${conditionType} \t${status} `);
    }
  }
  if (conditions.length === 0) return;
  writer.add('Conditions:\n  Type\tStatus\n');
  for (const { type, status } of conditions) writer.line(1, `${type} \t${status} `);
}

/**
 * Returns the value of a metadata field to which an environment variable refers. For other fields it returns an empty
 * string, because their values are known only on the node.
 */
function metadataValue(object: Unstructured, path: string): string {
  const subscript = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path);
  if (subscript) return object.metadata[subscript[1] as 'labels' | 'annotations']?.[subscript[2] ?? ''] ?? '';
  const value = /^metadata\.(name|namespace|uid)$/.test(path) ? fieldAt(object, ...path.split('.')) : undefined;
  return typeof value === 'string' ? value : '';
}
