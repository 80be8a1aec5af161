import { nodes } from '@wherry/api';
import { mustParseCidr } from '@wherry/basics';
import { changeInput, type Controller } from '../runner/controller.ts';
import { reconcileNodeIpam, type NodeIpamView } from './reconcile.ts';

/** Assigns pod CIDRs to nodes. @throws {Error} if a cluster CIDR does not fit the configured mask sizes */
export function nodeIpamController(
  clusterCidrs: readonly string[],
  maskSizes: { readonly 4: number; readonly 6: number },
): Controller<NodeIpamView> {
  const ranges = clusterCidrs.map((text) => {
    const range = mustParseCidr(text);
    const nodePrefix = maskSizes[range.family];
    if (nodePrefix < range.prefix) {
      throw new Error(
        `the mask size of --cluster-cidr ${text} must not be greater than the mask size of a node CIDR, ${nodePrefix}`,
      );
    }
    if (nodePrefix - range.prefix > 16) {
      throw new Error(
        `--cluster-cidr ${text} is too large: it has more than 65536 node CIDRs with mask size ${nodePrefix}`,
      );
    }
    return { range, nodePrefix };
  });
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
    view: (_key, { cache }) => ({ nodes: cache.list(nodes), ranges }),
    reconcile: reconcileNodeIpam,
  };
}
