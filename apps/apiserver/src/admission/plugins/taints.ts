import { nodes, type Node, type Pod, type Toleration } from '@wherry/api';
import { isRequestFor } from './find-objects.ts';
import type { AdmissionPlugin } from '../plugin.ts';

const notReady = 'node.kubernetes.io/not-ready';

/**
 * Adds the taint node.kubernetes.io/not-ready to new nodes. The node-lifecycle controller removes it when the node is
 * ready.
 */
export const taintNodesByCondition: AdmissionPlugin = {
  name: 'TaintNodesByCondition',
  concerns: ['/nodes'],
  mutate(request) {
    if (request.operation !== 'CREATE' || !isRequestFor(request, nodes)) return;
    const node = request.object as Node;
    const taints = node.spec?.taints ?? [];
    if (taints.some((taint) => taint.key === notReady && taint.effect === 'NoSchedule')) return;
    node.spec = { ...node.spec, taints: [...taints, { key: notReady, effect: 'NoSchedule' }] };
  },
};

const runSeconds = 300;
const keys = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];

/**
 * Adds tolerations to pods, so that they stay for five minutes on a node that is not ready or unreachable. Existing
 * tolerations for these taints are kept.
 */
export const defaultTolerationSeconds: AdmissionPlugin = {
  name: 'DefaultTolerationSeconds',
  concerns: ['/pods'],
  mutate(request) {
    const { served, operation, subresource } = request;
    if (operation === 'DELETE' || subresource !== '' || served.resource.kind !== 'Pod') return;
    const { spec } = request.object as Pod;
    const present = spec.tolerations ?? [];
    const missing = keys.filter((key) => !present.some((toleration) => tolerates(toleration, key)));
    if (missing.length === 0) return;
    const added = missing.map(
      (key): Toleration => ({ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: runSeconds }),
    );
    spec.tolerations = [...present, ...added];
  },
};

function tolerates(toleration: Toleration, key: string): boolean {
  const sameKey = toleration.key === key || (toleration.key ?? '') === '';
  const effect = toleration.effect ?? '';
  return sameKey && (effect === 'NoExecute' || effect === '');
}
