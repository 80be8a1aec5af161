import { featuresForScheduling, missingNodeFeatures } from '@wherry/api/pod-logic';
import type { Plugin, PodRejection } from '../framework/plugin.ts';

const rejection: PodRejection = { unresolvable: true, reasons: ["node(s) didn't match Pod's required features"] };

/** Rejects nodes whose kubelet is too old for a feature that the pod uses. */
export const nodeDeclaredFeatures: Plugin = {
  name: 'NodeDeclaredFeatures',
  preFilter: (_cycle, { pod }) => (featuresForScheduling(pod).length === 0 ? 'skip' : undefined),
  filter: (_cycle, { pod }, { node }) =>
    missingNodeFeatures(node, featuresForScheduling(pod)).length === 0 ? undefined : rejection,
  mayHelp: (event) => event.type === 'node-added' || (event.type === 'node-updated' && event.changes.has('features')),
};
