import type { Node } from '@wherry/api';
import { readNodeFolders, type NodeFolders } from '@wherry/api/volume-usage';
import { retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { HostError } from './host-messages.ts';
import { commandTimeoutMs, runOnHost, type SshTarget } from './ssh.ts';

// All requests run on a control plane, because this machine may reach nothing but the hosts' sshd.

/** Distinguishes the cordon of these commands from that of the owner, also after an interruption. */
const cordonAnnotation = 'wherry.io/cordoned-by';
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

export interface DrainOptions {
  timeoutMs: number;
  /** Whether to delete pods that no controller would create again. */
  force: boolean;
}

/** Cordons a node and evicts its pods. The node stays cordoned after a failure too, until `undoCordon`. */
export async function drainNode(plane: SshTarget, name: string, { timeoutMs, force }: DrainOptions): Promise<void> {
  await retry(async () => {
    const node = await readNode(plane, name);
    if (node !== undefined && node.spec.unschedulable !== true) await setCordon(plane, node, true);
  }, changeLimits);
  const flags = ['--ignore-daemonsets', '--delete-emptydir-data', `--force=${force}`, `--timeout=${timeoutMs}ms`];
  try {
    const args = ['drain', `node/${name}`, ...flags];
    await runOnHost(plane, asAdministrator, { args, timeoutMs: timeoutMs + commandTimeoutMs, hasFullError: true });
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    throw new CliError(`the node ${name} was not drained: ${explainDrain(error.text)}`);
  }
}

/** Uncordons a node if `drainNode` has cordoned it, in this run or an earlier one. */
export async function undoCordon(plane: SshTarget, name: string): Promise<void> {
  await retry(async () => {
    const node = await readNode(plane, name);
    if (node?.metadata.annotations?.[cordonAnnotation] !== undefined) await setCordon(plane, node, false);
  }, changeLimits);
}

async function setCordon(plane: SshTarget, { metadata }: Node, isCordoned: boolean): Promise<void> {
  const annotations = { [cordonAnnotation]: isCordoned ? 'wherry hosts' : null };
  const patch = {
    metadata: { resourceVersion: metadata.resourceVersion, annotations },
    spec: { unschedulable: isCordoned ? true : null },
  };
  await request(plane, ['patch', `node/${metadata.name}`, '--type=merge', `--patch=${JSON.stringify(patch)}`]);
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

function request(plane: SshTarget, args: readonly string[]): Promise<string> {
  return runOnHost(plane, asAdministrator, { args: [...args, '--request-timeout=20s'] });
}
