import { areCaCertsPinned, parseCaCertHash } from '../../certs/bootstrap/ca-cert-hash.ts';
import type { Host } from '../../config/host.ts';
import { readJoinedHost } from '../../host/host.ts';
import { findApiProblem, openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { requireStore } from '../../store/missing-store.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';
import { invalidCertificates } from './rejoin.ts';

type Wanted = Pick<Host, 'role' | 'nodeName'> & { caCertHashes?: readonly string[] };

/** Returns the output for --skip-if-joined, or undefined unless this host has the wanted role, name and cluster. */
export async function alreadyJoinedMessage(paths: ClusterPaths, wanted: Wanted): Promise<string | undefined> {
  const host = readJoinedHost(paths);
  if (host?.complete !== true || host.role !== wanted.role || host.nodeName !== wanted.nodeName) return undefined;
  const pins = (wanted.caCertHashes ?? []).map(parseCaCertHash);
  if (pins.length > 0 && !areCaCertsPinned(readCaCertificate(paths), pins)) return undefined;
  if (host.role === 'worker' && (await needsRepair(paths, host))) return undefined;
  requireStore(paths);
  return `This host already belongs to the cluster, as ${host.role} ${host.nodeName}. Its settings stay; "wherry settings" changes them.\n`;
}

/** `join` also repairs a worker whose certificates have expired, or whose control plane has a new address. */
async function needsRepair(paths: ClusterPaths, host: Host): Promise<boolean> {
  if (invalidCertificates(paths, host).length > 0) return true;
  await using client = openHostClient(paths);
  return (await findApiProblem(client)) !== undefined;
}
