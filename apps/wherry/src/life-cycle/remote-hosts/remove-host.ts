import { isNodeReady, type Node, type PersistentVolume, type Pod } from '@wherry/api';
import { retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { Progress } from '../../host/progress.ts';
import { fetchKubeconfig } from './apply.ts';
import { deleteNode, drainNode, readFolders, readObjects, undoCordon } from './cluster-api.ts';
import {
  controlPlanesOf,
  type Entry,
  findEntry,
  findWorkingPlane,
  readEntries,
  requireOneCluster,
  whyOutOfReach,
} from './find-hosts.ts';
import type { FoundHost } from './host-state.ts';
import type { HostsFile } from './hosts-file.ts';
import { type RemovalFacts, removalProblems, strandedVolumes } from './removal-checks.ts';
import { printable, runOnHost, type SshAccess } from './ssh.ts';
import { readMembers } from './store-members.ts';

/** The store refuses to change its members during an election, and shortly after one. */
const storeLimits = { timeoutMs: 60_000, intervalMs: 1_000 };

export interface RemovalOptions {
  abandonVolumes: boolean;
  drainTimeoutMs: number;
}

export interface Removal {
  /** The host's entry, if the file has one. */
  entry: Entry | undefined;
  /** A control plane that stays. */
  plane: FoundHost;
  facts: RemovalFacts;
}

/**
 * Reads the hosts and the cluster, and changes nothing.
 * @param name the name of a node, or the field `ssh` of a host
 * @throws {CliError} if the host must stay
 */
export async function prepareRemoval(
  file: HostsFile,
  access: SshAccess,
  name: string,
  { abandonVolumes }: RemovalOptions,
): Promise<Removal> {
  const entries = await readEntries(file, access);
  const entry = findEntry(entries, name);
  const nodeName = entry?.nodeName ?? name;
  const planes = controlPlanesOf(entries).filter(({ record }) => record!.nodeName !== nodeName);
  const need = `the removal of ${nodeName} needs a working control plane that stays`;
  const plane = await findWorkingPlane(
    planes,
    need,
    'the file lists no other one that has joined and that ssh reaches',
  );
  const concerned = entries.filter((one) => one === entry || planes.includes(one.found!));
  await requireOneCluster(file, concerned, plane);
  const whyNoReset = entry === undefined ? 'no reachable host in the file has this name' : whyOutOfReach(entry);
  const facts = await readFacts(plane, { nodeName, whyNoReset });
  const known = new Set([...facts.nodes.map(({ metadata }) => metadata.name), ...facts.members.map((one) => one.name)]);
  if (whyNoReset !== undefined && !known.has(nodeName))
    throw new CliError(`the cluster has no node ${JSON.stringify(nodeName)}; its nodes are ${[...known].join(', ')}`);
  failOnProblems(removalProblems(facts, abandonVolumes));
  return { entry, plane, facts };
}

/** Returns the consequences that the owner must know before the confirmation. */
export function removalWarnings({ plane, facts }: Removal): string[] {
  const { nodeName, whyNoReset, members } = facts;
  const warnings = strandedVolumes(facts).map((volume) => `the cluster loses the volume ${volume}`);
  if (whyNoReset !== undefined)
    warnings.push(`${nodeName} is not reset (${whyNoReset}). If it returns, run "wherry reset" there`);
  const voters = members.filter(({ learner }) => !learner);
  if (!voters.some(({ name }) => name === nodeName)) return warnings;
  if (voters.length === 3) warnings.push('two control planes remain, and neither may fail; add a third soon');
  const { controlPlaneEndpoint, announceEndpoint } = plane.record!.cluster;
  if (controlPlaneEndpoint !== undefined && announceEndpoint !== true)
    warnings.push(`${controlPlaneEndpoint} must lead to another control plane than ${nodeName}`);
  return warnings;
}

/** The Node is deleted last, so that another run still finds an interrupted removal. Returns a message for the user. */
export async function removeHost(file: HostsFile, removal: Removal, options: RemovalOptions): Promise<string> {
  const { entry, plane, facts } = removal;
  const { nodeName } = facts;
  const progress = new Progress();
  try {
    if (isNodeReady(facts.nodes.find(({ metadata }) => metadata.name === nodeName)))
      await progress.step(`drain ${nodeName}`, () =>
        drainNode(plane, nodeName, { timeoutMs: options.drainTimeoutMs, force: true }),
      );
    // The cluster may have changed during the question and the drain.
    failOnProblems(removalProblems(await readFacts(plane, facts), options.abandonVolumes));
  } catch (error) {
    await undoCordon(plane, nodeName).catch(({ message }: Error) =>
      progress.warn(`the node ${nodeName} may still be cordoned: ${message}`),
    );
    throw error;
  }
  await fetchKubeconfig(file.kubeconfig, plane);
  let leftovers = '';
  const host = entry?.found;
  if (host?.record !== undefined)
    await progress.step(`reset ${host.ssh}`, async () => {
      leftovers = printable(await runOnHost(host, resetCommands));
    });
  if (facts.members.some(({ name }) => name === nodeName))
    await progress.step('leave the store', () => retry(() => removeMember(plane, nodeName), storeLimits));
  await progress.step(`delete the node ${nodeName}`, () => deleteNode(plane, nodeName));
  const advice = entry === undefined ? 'If the file lists it, delete its entry' : `Delete ${entry.ssh} from the file`;
  return `${leftovers}\n${nodeName} has left the cluster. ${advice}, or "wherry hosts apply" joins it again.\n`;
}

/** The progress goes to a variable, so that the reset continues if the connection ends. */
const resetCommands = ['{ log=$(wherry reset --force 2>&1 >&3); } 3>&1 || { printf "%s\\n" "$log" >&2; exit 1; }'];

async function readFacts(
  plane: FoundHost,
  { nodeName, whyNoReset }: Pick<RemovalFacts, 'nodeName' | 'whyNoReset'>,
): Promise<RemovalFacts> {
  const nodes = await readObjects<Node>(plane, 'nodes');
  const leaving = nodes.filter(({ metadata }) => metadata.name === nodeName);
  return {
    nodeName,
    whyNoReset,
    nodes,
    disks: await readFolders(plane, leaving),
    volumes: await readObjects<PersistentVolume>(plane, 'persistentvolumes'),
    pods: await readObjects<Pod>(plane, 'pods', '--all-namespaces', `--field-selector=spec.nodeName=${nodeName}`),
    members: await readMembers(plane),
  };
}

/** `reset` has removed the member already, if the host could reach the store. */
async function removeMember(plane: FoundHost, nodeName: string): Promise<void> {
  const member = (await readMembers(plane)).find(({ name }) => name === nodeName);
  if (member !== undefined) await runOnHost(plane, ['wherry etcd member remove "$1"'], { args: [member.id] });
}
