import type { ChildProcess } from 'node:child_process';
import { nfsFailureOf, nodes } from '@wherry/api';
import { exportStatusOf, type SharedExport } from '@wherry/api/shared-export';
import { joinHostPort, ProgramError, runProgram } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { readSharedExport } from '../../add-ons/shared/export-status.ts';
import type { Host } from '../../config/host.ts';
import { unlessFailing } from '../../host/expected-errors.ts';
import { finding, type Finding } from '../../host/finding.ts';
import { findCompleteHost } from '../../host/host.ts';
import { withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { findPackageManager, type HostProgram, installHint, isOnPath } from '../../host/packages.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { checkFirewall } from '../host/check-firewall.ts';
import { orUnchecked } from './check-membership.ts';

const check = 'shared volumes';
const apiTimeoutMs = 8_000;
const probeTimeoutMs = 20_000;

/** Prints the owner of a new folder on the export. The mount ends with the script's own mount namespace. */
const probeScript = `mount --no-mtab -t nfs -o "$2" -- "$1" /tmp || exit
folder=/tmp/.wherry-doctor-$$
mkdir -p "$folder" && stat -c %u "$folder" && rmdir "$folder"`;

/** Checks this host's part of the add-on `shared`, if it is enabled. Needs root. */
export function checkSharedVolumes(paths: ClusterPaths, host: Host): Promise<Finding[]> {
  return orUnchecked(check, () => withHostClient(paths, (client) => checkExport(client, host)));
}

async function checkExport(client: RestClient, host: Host): Promise<Finding[]> {
  const signal = AbortSignal.timeout(apiTimeoutMs);
  const wanted = await readSharedExport(client, signal);
  if (wanted === undefined) return [];
  const { problem } = exportStatusOf(await client.resource(nodes).get(host.nodeName, { signal }));
  const missing = programsFor(wanted, host).filter((program) => !isOnPath(program));
  const findings = missing.map((program) =>
    finding(check, false, { problem: `${program} is missing`, remedy: installHint(program, findPackageManager()) }),
  );
  if (missing.length === 0)
    findings.push(problem === undefined ? await probeExport(wanted, host) : finding(check, false, { problem }));
  return wanted.node === host.nodeName ? [...findings, ...(await checkFirewall(host, { exportsNfs: true }))] : findings;
}

/** Returns the programs that this host lacks for the add-on `shared`. */
export async function missingNfsPrograms(paths: ClusterPaths): Promise<HostProgram[]> {
  const host = findCompleteHost(paths);
  if (host === undefined) return [];
  const wanted = await withHostClient(paths, (client) => readSharedExport(client, AbortSignal.timeout(apiTimeoutMs)));
  return wanted ? programsFor(wanted, host).filter((program) => !isOnPath(program)) : [];
}

/** Mounts the export, and creates and removes a folder, as the kubelet does. */
export async function probeExport(
  wanted: SharedExport,
  host: Pick<Host, 'nodeIp'>,
  timeoutMs = probeTimeoutMs,
): Promise<Finding> {
  const { server, path, node } = wanted;
  const source = joinHostPort(server, path);
  const options = `soft,retry=0,nosharecache${node === undefined ? '' : ',nfsvers=4.2'}`;
  const args = ['unshare', '--mount', 'sh', '-c', probeScript, 'sh', source, options];
  const askNode = node && `run "wherry addon list", and "wherry doctor" on the node ${node}`;
  const failed = (problem: string, remedy: string): Finding =>
    finding(check, false, { problem: `${source} ${problem}`, remedy: askNode ?? remedy });
  const squashed = failed('does not let root own files, as with root_squash', 'export it with no_root_squash');
  try {
    const owner = await runProgram('setsid', args, { env: { LC_ALL: 'C' }, timeoutMs, input: killGroupWithLeader });
    return owner.trim() === '0' ? finding(check, true, { found: source }) : squashed;
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    if (/^mkdir: .*(Permission denied|Operation not permitted)/m.test(error.detail)) return squashed;
    const allow = `export it to ${host.nodeIp}, with the options rw and no_root_squash`;
    switch (error.reason === 'killed' ? 'unreachable' : nfsFailureOf(error.detail)) {
      case 'refused':
        return failed('is refused to this node', allow);
      case 'no-folder':
        return failed('does not exist, or is refused to this node', allow);
      case 'unreachable':
        return failed('does not answer', `start the server, and open its port 2049 to ${host.nodeIp}`);
      default:
        return failed(`cannot be used: ${error.detail.split('\n', 1)[0]}`, allow);
    }
  }
}

/** mount.nfs is a child of mount, and must end with it. `timeout` of the Rust coreutils would leave it running. */
function killGroupWithLeader(leader: ChildProcess): void {
  leader.stdin?.end();
  leader.once('exit', () => {
    const { pid, killed } = leader;
    if (killed && pid !== undefined) unlessFailing(['ESRCH'], () => process.kill(-pid, 'SIGKILL'));
  });
}

function programsFor({ node }: SharedExport, { nodeName }: Host): HostProgram[] {
  return node === nodeName ? ['mount.nfs', 'exportfs'] : ['mount.nfs'];
}
