import { ProgramError, runProgram } from '@wherry/basics';
import { isSystemdUsable } from '../../daemons/managers/choose-manager.ts';
import { mountPoints } from '../../host/files/mounts.ts';
import type { Finding } from '../../host/finding.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';

/** deploy/get-wherry.sh has the same list. kubeadm's service is `kubelet`. */
const serviceNames = [
  'k3s',
  'k3s-agent',
  'rke2-server',
  'rke2-agent',
  'k0scontroller',
  'k0sworker',
  'snap.microk8s.daemon-kubelite',
  'kubelet',
];
const podInterfaces = ['cni0', 'flannel.1', 'flannel-v6.1', 'flannel-wg', 'vxlan.calico', 'cilium_host', 'kube-bridge'];
const podsFolder = '/var/lib/kubelet/pods';
const timeoutMs = 30_000;

/** An installed service of another distribution of Kubernetes. */
export interface OtherService {
  name: string;
  isActive: boolean;
  isEnabled: boolean;
}

/** Returns no services on a host without systemd. */
export async function findOtherServices(): Promise<OtherService[]> {
  if (!isSystemdUsable()) return [];
  const args = ['show', '--property=Id,LoadState,ActiveState,UnitFileState', ...serviceNames];
  try {
    return parseServices(await runProgram('systemctl', args, { timeoutMs }));
  } catch (error) {
    // Other users than root need D-Bus, which Wherry does not require.
    if (error instanceof ProgramError) return [];
    throw error;
  }
}

/** Parses the output of `systemctl show`. */
export function parseServices(text: string): OtherService[] {
  return text.split('\n\n').flatMap((paragraph) => {
    const lines = paragraph.split('\n');
    const name = serviceNames.find((one) => lines.includes(`Id=${one}.service`));
    if (name === undefined || lines.includes('LoadState=not-found')) return [];
    return { name, isActive: lines.includes('ActiveState=active'), isEnabled: lines.includes('UnitFileState=enabled') };
  });
}

/**
 * Reports another Kubernetes that competes for ports, routes and rules, now or after a reboot.
 * @param hasCluster whether Wherry is set up already. Then this is a warning, and a pod network may be of its own add-on.
 */
export function checkOtherKubernetes(
  services: readonly OtherService[],
  hasCluster: boolean,
  findRemains = findRemainsOfPods,
): Finding[] {
  const failure = { check: 'other Kubernetes', ok: false, fatal: !hasCluster };
  const caution =
    'Do not uninstall the old cluster yet: that can delete the data of its volumes. See docs/migration.md';
  const competing = services.filter(({ isActive, isEnabled }) => isActive || isEnabled);
  if (competing.length > 0)
    return competing.map(({ name, isActive }) => ({
      ...failure,
      // Wherry works beside a service that is only enabled. The package of a kubelet enables it even without a cluster.
      fatal: !hasCluster && (isActive || findRemains().length > 0),
      problem: `another Kubernetes, the service ${name}, ${isActive ? 'runs on this host' : 'starts at the next boot'}`,
      remedy: `run "systemctl disable ${name}" and reboot. ${caution}`,
    }));
  const [stopped] = services;
  if (stopped === undefined || hasCluster) return [];
  const remains = findRemains();
  if (remains.length === 0) return [];
  const problem = `the service ${stopped.name} is stopped, but its pods or their network remain (${remains.join(', ')})`;
  return [{ ...failure, problem, remedy: `reboot this host. ${caution}` }];
}

/** Node's own list of interfaces lacks those without a carrier, such as a bridge after a drain. */
function findRemainsOfPods(): string[] {
  const lines = (readFileIfExists('/proc/net/dev') ?? '').split('\n');
  const remains = podInterfaces.filter((name) => lines.some((line) => line.trimStart().startsWith(`${name}:`)));
  if (mountPoints().some((path) => path.startsWith(`${podsFolder}/`))) remains.push(`mounts in ${podsFolder}`);
  return remains;
}
