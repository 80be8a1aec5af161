import { controlPlanesOf, findWorkingPlane, readEntries, requireOneCluster } from '../find-hosts.ts';
import type { FoundHost } from '../host-state.ts';
import type { HostsFile } from '../hosts-file.ts';
import { onEachHost, type SshAccess, type SshTarget } from '../ssh.ts';
import { readMembers } from '../store-members.ts';
import { readBootState } from './host-boot.ts';
import { type HostFacts, planReboot, type RebootPlan, type Selection, selects } from './plan.ts';
import { readCluster } from './read-cluster.ts';

export interface Reboot extends RebootPlan<HostFacts & SshTarget> {
  /** The control planes that ssh has reached. */
  readonly planes: readonly FoundHost[];
}

/**
 * Reads the hosts and the cluster, and changes nothing.
 * @throws {CliError} if the reboots must not begin
 */
export async function prepareReboot(file: HostsFile, access: SshAccess, selection: Selection): Promise<Reboot> {
  const entries = await readEntries(file, access);
  const planes = controlPlanesOf(entries);
  const plane = await choosePlane(planes);
  await requireOneCluster(file, entries, plane);
  const hosts = await onEachHost(entries, async ({ found, ...entry }) => {
    if (found === undefined) return { ...entry, state: undefined };
    const boot = await readBootState(entry, selection.ifRequired && selects(selection, entry));
    return { ...entry, state: { ...boot, hasJoined: found.record?.complete === true, isUpgrading: found.isUpgrading } };
  });
  const facts = { hosts, cluster: await readCluster(plane), members: await readMembers(plane), nowMs: Date.now() };
  return { ...planReboot(facts, selection), planes };
}

/** Returns a working control plane. It is that of `avoidedNode` only if no other one works. */
export function choosePlane(planes: readonly FoundHost[], avoidedNode?: string): Promise<FoundHost> {
  const rank = ({ record }: FoundHost): number => Number(record!.nodeName === avoidedNode);
  return findWorkingPlane(
    planes.toSorted((a, b) => rank(a) - rank(b)),
    'a reboot needs a working control plane',
    'the file lists none that has joined and that ssh reaches',
  );
}
