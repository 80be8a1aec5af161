import { isNodeReady, type Node, nodes, services } from '@wherry/api';
import { exportStatusOf, type SharedExport, sharedExport, sharedExportOf } from '@wherry/api/shared-export';
import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';

interface ExportProblem {
  readonly message: string;
  /** Whether a kubelet has reported it, so that waiting does not help. */
  readonly isReported?: true;
}

/** Returns the export of the add-on `shared`, if it is enabled. Kubelets may read it too. */
export async function readSharedExport(client: RestClient, signal?: AbortSignal): Promise<SharedExport | undefined> {
  const { name, namespace } = sharedExport.service;
  try {
    return sharedExportOf(await client.resource(services).get(name, { namespace, signal }));
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return undefined;
    throw error;
  }
}

export async function readExportProblem(client: RestClient): Promise<ExportProblem | undefined> {
  const wanted = await readSharedExport(client);
  if (wanted === undefined) return { message: 'its Service is missing; run "wherry addon enable shared"' };
  const { items } = await client.resource(nodes).list();
  const ready = items.filter(isNodeReady);
  if (wanted.node !== undefined && !ready.some(({ metadata }) => metadata.name === wanted.node))
    return { message: `node ${wanted.node} is not ready` };
  const problems = ready.flatMap((node) => problemOf(wanted, node) ?? []);
  return problems.find(({ isReported }) => isReported) ?? problems[0];
}

/** Waits until all ready nodes have done their part. @throws {Error} with the problem of a node */
export async function waitForExport(
  client: RestClient,
  options: { timeoutMs: number; signal?: AbortSignal | undefined },
): Promise<void> {
  let problem: ExportProblem | undefined;
  const isSettled = async (): Promise<boolean> => {
    problem = await readExportProblem(client);
    return problem === undefined || problem.isReported === true;
  };
  await poll(isSettled, { ...options, intervalMs: 500 });
  if (problem !== undefined) throw new Error(problem.message);
}

function problemOf(wanted: SharedExport, node: Node): ExportProblem | undefined {
  const { name, annotations = {} } = node.metadata;
  const { guarded, exported, problem } = exportStatusOf(node);
  const isServer = name === wanted.node;
  const isAsked = isServer && annotations[sharedExport.creationAnnotation] === wanted.path;
  if (problem !== undefined && !isAsked) return { message: `node ${name}: ${problem}`, isReported: true };
  if (guarded === wanted.server && (!isServer || exported === wanted.path)) return undefined;
  return { message: `node ${name} has not answered; an older or simulated kubelet never does` };
}
