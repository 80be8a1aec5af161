import { toleratesTaint } from '@wherry/api/pod-logic';
import type { Plugin, PodRejection } from '../framework/plugin.ts';

const taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };
const rejection: PodRejection = { unresolvable: true, reasons: ['node(s) were unschedulable'] };

/** Rejects cordoned nodes, unless the pod tolerates their taint. */
export const nodeUnschedulable: Plugin = {
  name: 'NodeUnschedulable',
  filter(_cycle, info, node) {
    if (!node.isCordoned) return undefined;
    return info.pod.spec.tolerations?.some((toleration) => toleratesTaint(toleration, taint)) ? undefined : rejection;
  },
  mayHelp(event) {
    if (event.type === 'node-updated') return event.changes.has('unschedulable') && !event.node.isCordoned;
    return event.type === 'node-added';
  },
};
