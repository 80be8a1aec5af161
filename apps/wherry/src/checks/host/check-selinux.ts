import type { Finding } from '../../host/finding.ts';
import type { HostFacts } from '../facts/host-facts.ts';

export function checkSeLinux({ enforcesSeLinux }: HostFacts): Finding[] {
  const problem = 'SELinux is enforcing, and persistent volumes get no labels: pods may be denied access to them';
  const remedy = 'label their folders with "chcon -R -t container_file_t", or run "setenforce 0"';
  return enforcesSeLinux ? [{ check: 'SELinux', ok: false, fatal: false, problem, remedy }] : [];
}
