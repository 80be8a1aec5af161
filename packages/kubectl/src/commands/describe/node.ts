import type { Lease, Node, Pod } from '@wherry/api';
import {
  addQuantities,
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  quantityMilliValue,
} from '@wherry/apimachinery';
import { ageOf } from '@wherry/command-line';
import type { Unstructured } from '../../resources/unstructured.ts';
import { writeAnnotations, writeLabels, formatLocalTime, type DescriptionWriter } from './description-writer.ts';

export function describeNode(
  writer: DescriptionWriter,
  object: Unstructured,
  lease: Lease | Error,
  pods: readonly Pod[] | undefined,
  now: Date,
): void {
  const node = object as unknown as Node;
  const { metadata, spec } = node;
  const status = node.status ?? {};
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Roles:\t${rolesOf(metadata.labels).join(',') || '<none>'}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, `CreationTimestamp:\t${formatLocalTime(metadata.creationTimestamp)}`);
  writeTaints(writer, spec?.taints);
  writer.line(0, `Unschedulable:\t${spec?.unschedulable ?? false}`);
  writeLease(writer, lease);
  writeConditions(writer, node);
  writer.line(0, 'Addresses:');
  for (const { type, address } of status.addresses ?? []) writer.line(1, `${type}:\t${address}`);
  writeResources(writer, 'Capacity', status.capacity);
  writeResources(writer, 'Allocatable', status.allocatable);
  writeSystemInfo(writer, node);
  if (spec?.podCIDR) writer.line(0, `PodCIDR:\t${spec.podCIDR}`);
  if (spec?.podCIDRs?.length) writer.line(0, `PodCIDRs:\t${spec.podCIDRs.join(',')}`);
  if (spec?.providerID) writer.line(0, `ProviderID:\t${spec.providerID}`);
  if (pods === undefined) {
    writer.line(0, 'Pods:\tnot authorized');
    return;
  }
  writePods(
    writer,
    node,
    pods.filter((p) => p.status?.phase !== 'Succeeded' && p.status?.phase !== 'Failed'),
    now,
  );
}

function rolesOf(labels: Readonly<Record<string, string>> | undefined): string[] {
  const roles = Object.entries(labels ?? {}).flatMap(([key, value]) => {
    if (key.startsWith('node-role.kubernetes.io/')) return [key.slice('node-role.kubernetes.io/'.length)];
    return key === 'kubernetes.io/role' && value !== '' ? [value] : [];
  });
  return roles.filter((role) => role !== '').toSorted();
}

function writeTaints(
  writer: DescriptionWriter,
  taints: readonly { key: string; value?: string | undefined; effect: string }[] = [],
): void {
  writer.add('Taints:\t');
  if (taints.length === 0) writer.add('<none>\n');
  const sorted = taints.toSorted((a, b) => (a.effect + a.key < b.effect + b.key ? -1 : 1));
  for (const [index, { key, value, effect }] of sorted.entries()) {
    const indent = index === 0 ? '' : '\t';
    const pair = value ? `${key}=${value}` : key;
    writer.add(`${indent}${pair}:${effect}\n`);
  }
}

function writeLease(writer: DescriptionWriter, lease: Lease | Error): void {
  if (lease instanceof Error) {
    writer.line(0, `Lease:\tFailed to get lease: ${lease.message}`);
    return;
  }
  writer.line(0, 'Lease:');
  const { spec } = lease;
  writer.line(1, `HolderIdentity:\t${spec?.holderIdentity ?? '<unset>'}`);
  writer.line(1, `AcquireTime:\t${spec?.acquireTime ? formatLocalTime(spec.acquireTime) : '<unset>'}`);
  writer.line(1, `RenewTime:\t${spec?.renewTime ? formatLocalTime(spec.renewTime) : '<unset>'}`);
}

function writeConditions(writer: DescriptionWriter, node: Node): void {
  const conditions = node.status?.conditions ?? [];
  if (conditions.length === 0) return;
  writer.add('Conditions:\n  Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage\n');
  writer.line(1, '----\t------\t-----------------\t------------------\t------\t-------');
  for (const c of conditions) {
    const times = `${formatLocalTime(c.lastHeartbeatTime)} \t${formatLocalTime(c.lastTransitionTime)}`;
    writer.line(1, `${c.type} \t${c.status} \t${times} \t${c.reason ?? ''} \t${c.message ?? ''}`);
  }
}

function writeResources(
  writer: DescriptionWriter,
  title: string,
  amounts: Readonly<Record<string, string>> | undefined,
): void {
  const names = Object.keys(amounts ?? {}).toSorted();
  if (names.length === 0) return;
  writer.line(0, `${title}:`);
  for (const name of names) writer.line(1, `${name}:\t${amounts?.[name]}`);
}

function writeSystemInfo(writer: DescriptionWriter, node: Node): void {
  const info = node.status?.nodeInfo;
  writer.line(0, 'System Info:');
  writer.line(1, `Machine ID:\t${info?.machineID ?? ''}`);
  writer.line(1, `System UUID:\t${info?.systemUUID ?? ''}`);
  writer.line(1, `Boot ID:\t${info?.bootID ?? ''}`);
  writer.line(1, `Kernel Version:\t${info?.kernelVersion ?? ''}`);
  writer.line(1, `OS Image:\t${info?.osImage ?? ''}`);
  writer.line(1, `Operating System:\t${info?.operatingSystem ?? ''}`);
  writer.line(1, `Architecture:\t${info?.architecture ?? ''}`);
  writer.line(1, `Container Runtime Version:\t${info?.containerRuntimeVersion ?? ''}`);
  writer.line(1, `Kubelet Version:\t${info?.kubeletVersion ?? ''}`);
}

type Amounts = Record<string, Quantity>;
type ResourceField = 'requests' | 'limits';

/**
 * Returns the requests or limits of a pod: the sum over all containers, or the amount of the largest init container if
 * that is higher. An amount for the pod as a whole replaces both.
 */
function podAmounts(pod: Pod, resourceField: ResourceField): Amounts {
  const sum: Amounts = {};
  const sidecars: Amounts = {};
  const peak: Amounts = {};
  for (const container of pod.spec.containers) addAll(sum, container.resources?.[resourceField]);
  for (const container of pod.spec.initContainers ?? []) {
    const own: Amounts = {};
    addAll(own, container.resources?.[resourceField]);
    if (container.restartPolicy === 'Always') {
      addAll(sum, container.resources?.[resourceField]);
      addAll(sidecars, container.resources?.[resourceField]);
    }
    for (const [name, amount] of Object.entries(own)) {
      const sidecarAmount = sidecars[name];
      const needed =
        container.restartPolicy !== 'Always' && sidecarAmount ? addQuantities(amount, sidecarAmount) : amount;
      if (!peak[name] || compareQuantities(needed, peak[name]) > 0) peak[name] = needed;
    }
  }
  for (const [name, amount] of Object.entries(peak)) {
    if (!sum[name] || compareQuantities(amount, sum[name]) > 0) sum[name] = amount;
  }
  for (const [name, text] of Object.entries(pod.spec.resources?.[resourceField] ?? {})) sum[name] = parseQuantity(text);
  for (const [name, text] of Object.entries(pod.spec.overhead ?? {}))
    if (resourceField === 'requests' || sum[name]) addAll(sum, { [name]: text });
  return sum;
}

function addAll(sum: Amounts, amounts: Readonly<Record<string, string>> | undefined): void {
  for (const [name, text] of Object.entries(amounts ?? {})) {
    sum[name] = sum[name] ? addQuantities(sum[name], text) : parseQuantity(text);
  }
}

function amountWithShare(amount: Quantity | undefined, of: string | undefined): string {
  const total = of === undefined ? 0 : quantityMilliValue(of);
  const percent = amount && total > 0 ? Math.trunc((quantityMilliValue(amount) / total) * 100) : 0;
  return `${amount ? formatQuantity(amount) : '0'} (${percent}%)`;
}

function writePods(writer: DescriptionWriter, node: Node, pods: readonly Pod[], now: Date): void {
  const allocatable = node.status?.allocatable ?? node.status?.capacity ?? {};
  writer.line(0, `Non-terminated Pods:\t(${pods.length} in total)`);
  writer.line(1, 'Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge');
  writer.line(1, '---------\t----\t\t------------\t----------\t---------------\t-------------\t---');
  const totals: Record<ResourceField, Amounts> = { requests: {}, limits: {} };
  for (const pod of pods) {
    const amounts = { requests: podAmounts(pod, 'requests'), limits: podAmounts(pod, 'limits') };
    for (const resourceField of ['requests', 'limits'] as const) {
      for (const [name, amount] of Object.entries(amounts[resourceField])) {
        totals[resourceField][name] = totals[resourceField][name]
          ? addQuantities(totals[resourceField][name], amount)
          : amount;
      }
    }
    const cells = ['cpu', 'memory'].flatMap((name) => [
      amountWithShare(amounts.requests[name], allocatable[name]),
      amountWithShare(amounts.limits[name], allocatable[name]),
    ]);
    const age = ageOf(pod.metadata.creationTimestamp, now);
    writer.line(1, `${pod.metadata.namespace}\t${pod.metadata.name}\t\t${cells.join('\t')}\t${age}`);
  }
  writer.add('Allocated resources:\n  (Total limits may be over 100 percent, i.e., overcommitted.)\n');
  writer.line(1, 'Resource\tRequests\tLimits');
  writer.line(1, '--------\t--------\t------');
  const standardResources = ['cpu', 'memory', 'ephemeral-storage'];
  const huge = Object.keys(allocatable)
    .filter((name) => name.startsWith('hugepages-'))
    .toSorted();
  for (const name of [...standardResources, ...huge]) {
    writer.line(
      1,
      `${name}\t${amountWithShare(totals.requests[name], allocatable[name])}\t${amountWithShare(totals.limits[name], allocatable[name])}`,
    );
  }
  const shown = new Set([...standardResources, ...huge, 'pods']);
  for (const name of Object.keys(allocatable).toSorted()) {
    if (shown.has(name)) continue;
    const cells = [totals.requests[name], totals.limits[name]].map((amount) => (amount ? formatQuantity(amount) : '0'));
    writer.line(1, [name, ...cells].join('\t'));
  }
}
