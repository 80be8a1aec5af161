import { areCaCertsPinned, parseCaCertHash } from '../../certs/bootstrap/ca-cert-hash.ts';
import type { Host } from '../../config/host.ts';
import { readJoinedHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { requireStore } from '../../store/missing-store.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';

type Wanted = Pick<Host, 'role' | 'nodeName'> & { caCertHashes?: readonly string[] };

/** Returns the output for --skip-if-joined, or undefined unless this host has the wanted role, name and cluster. */
export function alreadyJoinedMessage(paths: ClusterPaths, wanted: Wanted): string | undefined {
  const host = readJoinedHost(paths);
  if (host?.complete !== true || host.role !== wanted.role || host.nodeName !== wanted.nodeName) return undefined;
  const pins = (wanted.caCertHashes ?? []).map(parseCaCertHash);
  if (pins.length > 0 && !areCaCertsPinned(readCaCertificate(paths), pins)) return undefined;
  requireStore(paths);
  return `This host already belongs to the cluster, as ${host.role} ${host.nodeName}. Its settings stay; "wherry settings" changes them.\n`;
}
