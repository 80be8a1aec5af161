import { featuresForResize, missingNodeFeatures, nodes, type Pod } from '@wherry/api';
import { forbidden } from '@wherry/apimachinery';
import { groupResource } from '../../registry/object-meta.ts';
import type { AdmissionPlugin } from '../plugin.ts';
import { findClusterObject } from './find-objects.ts';

/** Rejects a resize that the kubelet of the pod's node is too old to carry out. */
export const nodeDeclaredFeatureValidator: AdmissionPlugin = {
  name: 'NodeDeclaredFeatureValidator',
  concerns: ['/pods'],
  async validate(request, registry) {
    if (request.operation !== 'UPDATE' || request.subresource !== 'resize') return;
    const pod = request.object as Pod;
    const { nodeName } = pod.spec;
    const features = featuresForResize(pod, request.old as Pod);
    if (!nodeName || features.length === 0) return;
    const node = await findClusterObject(registry, nodes, nodeName);
    const missing = missingNodeFeatures(node, features);
    if (missing.length === 0) return;
    const why =
      node === undefined
        ? `node "${nodeName}" not found`
        : `pod update requires features ${missing.join(', ')} which are not available on node "${nodeName}"`;
    throw forbidden(groupResource(request.served), request.name, why);
  },
};
