import { isNodeReady, type Node, type PersistentVolume, type Pod } from '@wherry/api';
import { retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { Progress } from '../../host/progress.ts';
import type { MemberHealth } from '../../store/check-store.ts';
import { hasMajority, namesOf } from '../../store/majority.ts';
import { checkKubeconfig, fetchKubeconfig } from './apply.ts';
import { deleteNode, drainNode, readFolders, readObjects, undoCordon } from './cluster-api.ts';
import { HostError, UnreachableError } from './host-messages.ts';
import { type FoundHost, readHostState, sharesCluster } from './host-state.ts';
import type { HostsFile, ListedHost } from './hosts-file.ts';
import { type RemovalFacts, removalProblems, strandedVolumes } from './removal-checks.ts';
import { onEachHost, printable, runOnHost, type SshAccess } from './ssh.ts';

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

interface Entry {
  ssh: string;
  nodeName: string;
  /** The state of the host, if ssh reaches it. */
  found?: FoundHost;
  whyNoReset: string | undefined;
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
  const entries = await onEachHost(file.hosts, (host) => readEntry(host, access));
  const [entry, other] = entries.filter(({ ssh, nodeName }) => ssh === name || nodeName === name);
  if (other !== undefined) throw new CliError(`${name} can mean ${entry!.ssh} or ${other.ssh}; correct the file`);
  const nodeName = entry?.nodeName ?? name;
  const joined = entries.flatMap(({ found }) => (found?.record === undefined ? [] : found));
  const planes = joined.filter(
    ({ record }) => record!.role === 'control-plane' && record!.complete && record!.nodeName !== nodeName,
  );
  const plane = await findWorkingPlane(planes, nodeName);
  const foreign = joined.find((one) => (one === entry?.found || planes.includes(one)) && !sharesCluster(one, plane));
  if (foreign !== undefined)
    throw new CliError(
      `${foreign.ssh} does not belong to the cluster of ${plane.ssh}; correct the file, or run "wherry reset" on that host`,
    );
  await checkKubeconfig(file.kubeconfig, plane);
  const whyNoReset = entry === undefined ? 'no reachable host in the file has this name' : entry.whyNoReset;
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

async function readEntry(listed: ListedHost, access: SshAccess): Promise<Entry> {
  const { ssh } = listed;
  const givenName = listed.nodeRegistration?.name?.toLowerCase();
  const target = { ...listed, ...access };
  try {
    const found = { ...target, ...(await readHostState(target)) };
    const nodeName = found.record?.nodeName ?? givenName ?? found.hostname.toLowerCase();
    return { ssh, nodeName, found, whyNoReset: found.record === undefined ? `${ssh} has no cluster` : undefined };
  } catch (error) {
    if (!(error instanceof UnreachableError)) throw error;
    return { ssh, nodeName: givenName ?? ssh, whyNoReset: `ssh cannot log in to ${ssh}` };
  }
}

async function findWorkingPlane(planes: readonly FoundHost[], nodeName: string): Promise<FoundHost> {
  let problem = 'the file lists no other one that has joined and that ssh reaches';
  for (const plane of planes) {
    try {
      const members = await readMembers(plane);
      const silent = members.filter(({ term }) => term === undefined);
      const works = members.some(({ name, term }) => name === plane.record!.nodeName && term !== undefined);
      if (works && hasMajority(members)) return plane;
      problem = `these members of the store do not answer: ${namesOf(silent)}. Run "wherry status" on ${plane.ssh}`;
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      problem = error.message;
    }
  }
  throw new CliError(`the removal of ${nodeName} needs a working control plane that stays, but ${problem}`);
}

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

async function readMembers(plane: FoundHost): Promise<MemberHealth[]> {
  // If a member does not answer, the command fails after it has printed all members.
  const commands = ['list=$(wherry etcd status --output=json) || test -n "$list"', 'printf %s "$list"'];
  type Row = Pick<MemberHealth, 'id' | 'name' | 'endpoint'> & { isLearner?: boolean; raftTerm?: number };
  const rows = JSON.parse(await runOnHost(plane, commands)) as Row[];
  // A member without a name has never started, and `join` adds each member as a learner.
  return rows.map(({ id, name, endpoint, isLearner, raftTerm }) => ({
    id,
    name,
    endpoint,
    learner: isLearner ?? name === '',
    term: raftTerm,
  }));
}

/** `reset` has removed the member already, if the host could reach the store. */
async function removeMember(plane: FoundHost, nodeName: string): Promise<void> {
  const member = (await readMembers(plane)).find(({ name }) => name === nodeName);
  if (member !== undefined) await runOnHost(plane, ['wherry etcd member remove "$1"'], { args: [member.id] });
}
