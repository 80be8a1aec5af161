import type { Node } from '@wherry/api';
import { CliError, type Session } from '@wherry/command-line';
import { requireApi } from '../../host/kubeconfigs/api-problem.ts';

/** Returns the named nodes, or all that match the label selector. @throws {CliError} if there is none */
export async function selectNodes(session: Session, names: readonly string[], selector: string): Promise<Node[]> {
  await requireApi(await session.client());
  const query = selector === '' ? {} : { labelSelector: selector };
  const { items } = await session.request<{ items: Node[] }>({ method: 'GET', path: '/api/v1/nodes', query });
  const unknown = names.filter((name) => !items.some(({ metadata }) => metadata.name === name));
  if (unknown.length > 0) throw new CliError(`no such node${selector && ' with these labels'}: ${unknown.join(', ')}`);
  const chosen = names.length === 0 ? items : items.filter(({ metadata }) => names.includes(metadata.name));
  if (chosen.length === 0)
    throw new CliError(selector === '' ? 'the cluster has no nodes' : 'no node has these labels');
  return chosen;
}

/**
 * Returns the reason why a node's kubelet cannot be reached, if there is one. Nodes that are not ready can still load
 * images.
 */
export function nodeUnreachableReason({ status }: Node): string | undefined {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  if (ready !== undefined && ready.status !== 'Unknown') return undefined;
  return `the node does not respond${ready?.message ? `: ${ready.message}` : ''}`;
}
