// Finds the hosts of a cluster that exists, also while some of them are down.
import { CliError } from '@wherry/command-line';
import { hasMajority, namesOf } from '../../store/majority.ts';
import { checkKubeconfig } from './apply.ts';
import { HostError, UnreachableError } from './host-messages.ts';
import { type FoundHost, readHostState, sharesCluster } from './host-state.ts';
import type { HostsFile, ListedHost } from './hosts-file.ts';
import { onEachHost, type SshAccess, type SshTarget } from './ssh.ts';
import { readMembers } from './store-members.ts';

/** A host in the file. */
export interface Entry extends SshTarget {
  /** Without `found`, this is a guess. */
  nodeName: string;
  /** The state of the host, if ssh reaches it. */
  found?: FoundHost;
}

export function readEntries({ hosts }: HostsFile, access: SshAccess): Promise<Entry[]> {
  return onEachHost(hosts, (host) => readEntry(host, access));
}

/** @param name the name of a node, or the field `ssh` of a host */
export function findEntry<T extends Pick<Entry, 'ssh' | 'nodeName'>>(
  entries: readonly T[],
  name: string,
): T | undefined {
  const [entry, other] = entries.filter(({ ssh, nodeName }) => ssh === name || nodeName === name);
  if (other !== undefined) throw new CliError(`${name} can mean ${entry!.ssh} or ${other.ssh}; correct the file`);
  return entry;
}

/** Returns the reason why no command of Wherry can work on a host, if there is one. */
export function whyOutOfReach({ ssh, found }: Entry): string | undefined {
  if (found === undefined) return `ssh cannot log in to ${ssh}`;
  return found.record === undefined ? `${ssh} has no cluster` : undefined;
}

/** Returns the control planes that have joined, and that ssh reaches. */
export function controlPlanesOf(entries: readonly Entry[]): FoundHost[] {
  return entries.flatMap(({ found }) =>
    found?.record?.role === 'control-plane' && found.record.complete ? found : [],
  );
}

/**
 * Returns the first control plane whose member of the store answers, and sees a majority.
 * @param need the beginning of the error
 * @param whyNone the end of the error if `planes` is empty
 */
export async function findWorkingPlane(
  planes: readonly FoundHost[],
  need: string,
  whyNone: string,
): Promise<FoundHost> {
  let problem = whyNone;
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
  throw new CliError(`${need}, but ${problem}`);
}

/** @throws {CliError} if one of the hosts, or the owner's kubeconfig, belongs to another cluster than `plane` */
export async function requireOneCluster(file: HostsFile, entries: readonly Entry[], plane: FoundHost): Promise<void> {
  const foreign = entries.find(({ found }) => found?.record !== undefined && !sharesCluster(found, plane));
  if (foreign !== undefined)
    throw new CliError(
      `${foreign.ssh} does not belong to the cluster of ${plane.ssh}; correct the file, or run "wherry reset" on that host`,
    );
  await checkKubeconfig(file.kubeconfig, plane);
}

async function readEntry(listed: ListedHost, access: SshAccess): Promise<Entry> {
  const givenName = listed.nodeRegistration?.name?.toLowerCase();
  const target = { ssh: listed.ssh, ...access };
  try {
    const found = { ...listed, ...target, ...(await readHostState(target)) };
    return { ...target, nodeName: found.record?.nodeName ?? givenName ?? found.hostname.toLowerCase(), found };
  } catch (error) {
    if (!(error instanceof UnreachableError)) throw error;
    return { ...target, nodeName: givenName ?? listed.ssh };
  }
}
