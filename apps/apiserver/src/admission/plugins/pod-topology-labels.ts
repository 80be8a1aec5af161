import { nodes, type Binding, type Pod } from '@wherry/api';
import type { AdmissionPlugin, AdmissionRequest } from '../plugin.ts';
import { findClusterObject } from './find-objects.ts';

const copiedLabels = ['topology.kubernetes.io/zone', 'topology.kubernetes.io/region'];

/** Copies the zone and region of a node to its pods, for the downward API. A Binding passes its labels to the pod. */
export const podTopologyLabels: AdmissionPlugin = {
  name: 'PodTopologyLabels',
  concerns: ['/pods'],
  async mutate(request, registry) {
    const nodeName = request.operation === 'CREATE' ? nodeNameOf(request) : undefined;
    if (!nodeName) return;
    const node = await findClusterObject(registry, nodes, nodeName);
    const { metadata } = request.object as Pod | Binding;
    for (const key of copiedLabels) {
      const value = node?.metadata.labels?.[key];
      if (value !== undefined) metadata.labels = { ...metadata.labels, [key]: value };
    }
  },
};

function nodeNameOf({ subresource, object }: AdmissionRequest): string | undefined {
  if (subresource === '') return (object as Pod).spec.nodeName;
  if (subresource !== 'binding') return undefined;
  const { kind, name } = (object as Binding).target;
  return kind === 'Node' ? name : undefined;
}
