import { type Finding, finding } from '../../host/finding.ts';
import type { HostFacts } from '../facts/host-facts.ts';

export function checkCgroups({ cgroup }: HostFacts): Finding {
  const missing = ['cpu', 'memory', 'pids'].filter((controller) => !cgroup.controllers.includes(controller));
  return finding('cgroups', missing.length === 0, {
    found: `v${cgroup.version}`,
    fatal: missing.includes('memory') || missing.includes('cpu'),
    problem: `missing cgroup v${cgroup.version} controllers: ${missing.join(', ')}; resource limits of pods cannot be enforced`,
    remedy: 'remove cgroup_disable from the kernel command line, or add cgroup_enable=memory to it, and reboot',
  });
}
