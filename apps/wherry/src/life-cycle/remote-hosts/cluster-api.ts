import { isNodeReady, type Node, type Pod } from '@wherry/api';
import { readNodeFolders, type NodeFolders } from '@wherry/api/volume-usage';
import { retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { HostError } from './host-messages.ts';
import { commandTimeoutMs, runOnHost, type SshTarget } from './ssh.ts';

// All requests run on a control plane, because this machine may reach nothing but the hosts' sshd.

/**
 * Marks a node on which these commands work. Its value distinguishes their cordon from that of the owner, also after an
 * interruption: it is `ownCordon`, `owner`, or `nobody` while the node accepts pods.
 */
const cordonAnnotation = 'wherry.io/cordoned-by';
const ownCordon = 'wherry hosts';
/** An apiserver may be starting, or the store may be electing a leader. */
const changeLimits = { timeoutMs: 60_000, intervalMs: 1_000 };
const asAdministrator = [
  'file=/etc/wherry/super-admin.kubeconfig',
  'test -e $file || file=/etc/wherry/admin.kubeconfig',
  'wherry "$@" --kubeconfig=$file',
];

export async function readObjects<T>(plane: SshTarget, ...selection: string[]): Promise<T[]> {
  const output = await request(plane, ['get', ...selection, '--output=json']);
  return (JSON.parse(output) as { items: T[] }).items;
}

export function readFolders(plane: SshTarget, nodes: readonly Node[]): Promise<NodeFolders> {
  return readNodeFolders(nodes, async (path) => JSON.parse(await request(plane, ['get', `--raw=${path}`])) as unknown);
}

export async function readNode(plane: SshTarget, name: string): Promise<Node | undefined> {
  return (await readObjects<Node>(plane, 'nodes')).find(({ metadata }) => metadata.name === name);
}

export async function deleteNode(plane: SshTarget, name: string): Promise<void> {
  await retry(() => request(plane, ['delete', `node/${name}`, '--ignore-not-found']), changeLimits);
}

/** Sets an annotation of nodes with one command, or removes it. */
export async function annotateNodes(
  plane: SshTarget,
  names: readonly string[],
  key: string,
  value: string | undefined,
): Promise<void> {
  const change = value === undefined ? `${key}-` : `${key}=${value}`;
  const nodes = names.map((name) => `node/${name}`);
  await retry(() => request(plane, ['annotate', '--overwrite', ...nodes, change]), changeLimits);
}

/** Asks once for the eviction of a pod, and does not wait for its end. A pod that is gone is no error. */
export async function evictPod(plane: SshTarget, { metadata: { name, namespace, uid } }: Pod): Promise<void> {
  const deleteOptions = { preconditions: { uid } };
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
  const args = ['create', `--raw=/api/v1/namespaces/${namespace}/pods/${name}/eviction`, '--filename=-'];
  try {
    await request(plane, args, JSON.stringify(eviction));
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    if (/\((NotFound|Conflict)\)/.test(error.text)) return;
    throw new CliError(`the pod ${namespace}/${name} was not evicted: ${error.text}`);
  }
}

/** Returns the remark for a drain that is skipped, if the pods of a node have nowhere to go. */
export function whyNoDrain(nodes: readonly Node[], name: string): string | undefined {
  const others = nodes.filter(({ metadata }) => metadata.name !== name);
  if (others.some((node) => isNodeReady(node) && node.spec.unschedulable !== true)) return undefined;
  return 'skipped, because no other node is ready and schedulable';
}

export interface DrainOptions {
  timeoutMs: number;
  /** Whether to delete pods that no controller would create again. */
  force: boolean;
}

/** Cordons a node and evicts its pods. The node stays cordoned after a failure too, until `undoCordon`. */
export async function drainNode(plane: SshTarget, name: string, { timeoutMs, force }: DrainOptions): Promise<void> {
  await cordonNode(plane, name);
  const flags = ['--ignore-daemonsets', '--delete-emptydir-data', `--force=${force}`, `--timeout=${timeoutMs}ms`];
  try {
    const args = ['drain', `node/${name}`, ...flags];
    await runOnHost(plane, asAdministrator, { args, timeoutMs: timeoutMs + commandTimeoutMs, hasFullError: true });
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    throw new CliError(`the node ${name} was not drained: ${explainDrain(error.text)}`);
  }
}

/** Cordons a node, unless the owner has. In both cases, the node has the annotation until `undoCordon`. */
export function cordonNode(plane: SshTarget, name: string): Promise<void> {
  return changeCordon(plane, name, (node) => {
    if (node.spec.unschedulable !== true) return { by: ownCordon, unschedulable: true };
    return hasOwnCordon(node) ? undefined : { by: 'owner' };
  });
}

/** Gives a node the annotation until `undoCordon`, and lets it accept pods unless the owner has cordoned it. */
export function holdWithoutCordon(plane: SshTarget, name: string): Promise<void> {
  return changeCordon(plane, name, (node) => {
    if (hasOwnCordon(node)) return { by: 'nobody', unschedulable: null };
    return { by: node.spec.unschedulable === true ? 'owner' : 'nobody' };
  });
}

/** Removes the annotation, and uncordons a node if `cordonNode` has cordoned it, in this run or an earlier one. */
export function undoCordon(plane: SshTarget, name: string): Promise<void> {
  return changeCordon(plane, name, (node) => {
    if (hasOwnCordon(node)) return { by: null, unschedulable: null };
    return isHeld(node) ? { by: null } : undefined;
  });
}

/** Whether a command has begun its work on a node, and has not ended it. */
export function isHeld({ metadata }: Node): boolean {
  return metadata.annotations?.[cordonAnnotation] !== undefined;
}

export function hasOwnCordon({ metadata }: Node): boolean {
  return metadata.annotations?.[cordonAnnotation] === ownCordon;
}

/** The values of a merge patch, in which null removes a field. */
interface CordonChange {
  by: typeof ownCordon | 'owner' | 'nobody' | null;
  unschedulable?: true | null;
}

async function changeCordon(
  plane: SshTarget,
  name: string,
  decide: (node: Node) => CordonChange | undefined,
): Promise<void> {
  await retry(async () => {
    const node = await readNode(plane, name);
    const change = node && decide(node);
    if (node === undefined || change === undefined) return;
    const patch = {
      metadata: { resourceVersion: node.metadata.resourceVersion, annotations: { [cordonAnnotation]: change.by } },
      spec: { unschedulable: change.unschedulable },
    };
    await request(plane, ['patch', `node/${name}`, '--type=merge', `--patch=${JSON.stringify(patch)}`]);
  }, changeLimits);
}

/** The output of `drain` repeats its reasons, and suggests flags that `wherry hosts` does not have. */
function explainDrain(log: string): string {
  const lastLine = log.split('\n').at(-1)!;
  const unmanaged = /declare no controller \(.*?\): (.*)/.exec(lastLine)?.[1];
  if (unmanaged !== undefined)
    return `no controller would create these pods again: ${unmanaged}; delete them, or upgrade without --drain`;
  const refusals = log.matchAll(/evicting pods\/"(.+?)" -n "(.+?)".*disruption budget/g);
  const pods = new Set(refusals.map(([, name, namespace]) => `${namespace}/${name}`));
  if (pods.size === 0) return lastLine;
  return `${lastLine}; a PodDisruptionBudget has held back ${[...pods].join(', ')}`;
}

function request(plane: SshTarget, args: readonly string[], input = ''): Promise<string> {
  return runOnHost(plane, asAdministrator, { args: [...args, '--request-timeout=20s'], input });
}
