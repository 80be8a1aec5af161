import { type Node, nodes, readyCondition } from '@wherry/api';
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

/**
 * Returns whether the kubelet has reported Ready since the given time. It compares whole seconds, like API timestamps.
 */
export function isNodeReadySince(node: Node, sinceMs: number): boolean {
  const condition = readyCondition(node);
  if (condition?.status !== 'True') return false;
  return Date.parse(condition.lastHeartbeatTime ?? '') >= Math.floor(sinceMs / 1000) * 1000;
}
