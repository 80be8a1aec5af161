import { nodes, podRequests, type Node, type Pod } from '@wherry/api';
import { forbidden, quantityMilliValue, quantityValue, StatusError } from '@wherry/apimachinery';
import { groupResource } from '../../registry/object-meta.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../plugin.ts';
import { findClusterObject } from './find-objects.ts';

/** Rejects a resize that the pod's node could not carry out even if it had no other pods. */
export const podResizeValidator: AdmissionPlugin = {
  name: 'PodResizeValidator',
  concerns: ['/pods'],
  async validate(request, registry) {
    if (request.operation !== 'UPDATE' || request.subresource !== 'resize') return;
    const pod = request.object as Pod;
    const { nodeName } = pod.spec;
    if (!nodeName || pod.metadata.generation === request.old?.metadata.generation) return;
    const node = await findClusterObject(registry, nodes, nodeName);
    if (node === undefined)
      throw forbidden(groupResource(request.served), request.name, `node "${nodeName}" not found`);
    const os = node.metadata.labels?.['kubernetes.io/os'] ?? 'linux';
    if (os !== 'linux') {
      const why = `pod resize is only supported on linux nodes, node "${nodeName}" is "${os}"`;
      throw rejection(request, 'UnsupportedPlatform', why);
    }
    const lacking = lackingResources(pod, node).join('; ');
    if (lacking !== '')
      throw rejection(request, 'NodeCapacity', `node didn't have enough allocatable resources: ${lacking}`);
  },
};

function lackingResources(pod: Pod, node: Node): string[] {
  const { cpuMilli, memoryBytes } = podRequests(pod);
  const { cpu = '0', memory = '0' } = node.status?.allocatable ?? {};
  return [
    { name: 'cpu', requested: cpuMilli, allocatable: quantityMilliValue(cpu) },
    { name: 'memory', requested: memoryBytes, allocatable: quantityValue(memory) },
  ]
    .filter(({ requested, allocatable }) => requested > allocatable)
    .map(({ name, requested, allocatable }) => `${name}, requested: ${requested}, allocatable: ${allocatable}`);
}

/** Autoscalers read the cause to decide on an eviction. */
function rejection({ served, name }: AdmissionRequest, reason: string, why: string): StatusError {
  const { status } = forbidden(groupResource(served), name, why);
  return new StatusError({ ...status, details: { ...status.details, causes: [{ reason }] } });
}
