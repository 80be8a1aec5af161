import { isDeepStrictEqual } from 'node:util';
import { type Node, nodes } from '@wherry/api';
import { poll, retry } from '@wherry/basics';
import { isTemporaryFailure, type RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { findNode, isNodeReadySince } from '../../host/node-state.ts';
import type { LocalNode } from './local-node.ts';

type Taint = NonNullable<Node['spec']['taints']>[number];

/** Upstream's taint for a node that is known to be off. Its pods and volumes move without the usual delays. */
export const outOfService: Taint = {
  key: 'node.kubernetes.io/out-of-service',
  value: 'nodeshutdown',
  effect: 'NoExecute',
};
/** The store may have to elect a leader first. */
const changeTimeoutMs = 120_000;
const readyTimeoutMs = 600_000;

export function addTaint(client: RestClient, name: string, taint: Taint): Promise<void> {
  return changeTaints(client, name, (taints) =>
    taints.some(({ key }) => key === taint.key) ? [...taints] : [...taints, taint],
  );
}

export function removeTaint(client: RestClient, name: string, unwanted: string): Promise<void> {
  return changeTaints(client, name, (taints) => taints.filter(({ key }) => key !== unwanted));
}

/** Waits until the kubelet has reported Ready, at the given time or later. */
export async function waitUntilReady(client: RestClient, { name, paths }: LocalNode, sinceMs: number): Promise<void> {
  let problem = 'its kubelet has not reported';
  const isReady = async (): Promise<boolean> => {
    try {
      const node = await findNode(client, name);
      return node !== undefined && isNodeReadySince(node, sinceMs);
    } catch (error) {
      if (!isTemporaryFailure(error)) throw error;
      problem = (error as Error).message;
      return false;
    }
  };
  if (!(await poll(isReady, { timeoutMs: readyTimeoutMs, intervalMs: 200 })))
    throw new Error(
      `the node ${name} is not ready after ${readyTimeoutMs / 1000} s: ${problem}; its logs are in ${paths.log}`,
    );
}

function changeTaints(client: RestClient, name: string, change: (taints: readonly Taint[]) => Taint[]): Promise<void> {
  const attempt = async (): Promise<void> => {
    const node = await findNode(client, name);
    const before = node?.spec.taints ?? [];
    const taints = change(before);
    if (node === undefined || isDeepStrictEqual(before, taints)) return;
    const patch = { metadata: { resourceVersion: node.metadata.resourceVersion }, spec: { taints } };
    await client.resource(nodes).patch(name, patch, { type: 'merge' });
  };
  const isTemporary = (error: unknown): boolean => isTemporaryFailure(error) || isStatusReason(error, 'Conflict');
  return retry(attempt, { timeoutMs: changeTimeoutMs, intervalMs: 100, isTemporary });
}
