import { nodes } from '@wherry/api';
import { changeInput, type Controller } from '../runner/controller.ts';
import { reconcileNodeIpam, type NodeIpamView } from './reconcile.ts';

/** Assigns pod CIDRs to nodes. */
export function nodeIpamController(ranges: NodeIpamView['ranges']): Controller<NodeIpamView, string> {
  return {
    name: 'nodeipam-controller',
    component: 'cidrAllocator',
    workers: 1,
    inputs: [
      changeInput(nodes, (old, node) =>
        old === undefined || node === undefined || (node.spec.podCIDRs ?? []).length === 0 ? ['nodes'] : [],
      ),
    ],
    outputs: { nodes: ['patch'] },
    memoryAfterFailure: (_planned, _before, { name }) => name,
    view: (_key, { cache, memory }) => ({ nodes: cache.list(nodes), ranges, failedNode: memory }),
    reconcile: reconcileNodeIpam,
  };
}
