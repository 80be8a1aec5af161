import { type Node, nodes } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';

export async function findNode(client: RestClient, name: string): Promise<Node | undefined> {
  try {
    return await client.resource(nodes).get(name);
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return undefined;
    throw error;
  }
}

export function isNodeReady(node: Node): boolean {
  return isNodeReadySince(node, 0);
}

/**
 * Returns whether the kubelet has reported Ready since the given time. It compares whole seconds, like API timestamps.
 */
export function isNodeReadySince(node: Node, sinceMs: number): boolean {
  const condition = node.status?.conditions?.find(({ type }) => type === 'Ready');
  if (condition?.status !== 'True') return false;
  return Date.parse(condition.lastHeartbeatTime ?? '') >= Math.floor(sinceMs / 1000) * 1000;
}
