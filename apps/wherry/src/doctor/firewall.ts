import { networkInterfaces } from 'node:os';
import { formatCidr, mustParseCidr, networkOf, runProgram } from '@wherry/basics';
import { defaultClusterConfiguration } from '../init/cluster-configuration.ts';

const timeoutMs = 10_000;
/**
 * Port of the VXLAN tunnels between hosts. They have no authentication, so only hosts of the cluster may use the port.
 */
const tunnelPort = '8472/udp';
/** Ports of all hosts: the kubelet and the VXLAN tunnels. */
const workerPorts = ['10250/tcp', tunnelPort];
/** Ports of control planes: the apiserver, the store for clients and for other members, and the ports of all hosts. */
const controlPlanePorts = ['6443/tcp', '2379/tcp', '2380/tcp', ...workerPorts];

/** Active firewall of this host. Both firewalld and ufw drop incoming traffic by default. */
export interface Firewall {
  readonly program: 'firewalld' | 'ufw';
  /** Ports that the firewall opens, such as 6443/tcp, and address ranges that it trusts. */
  readonly allowed: readonly string[];
  /** The addresses of all pods of the cluster. */
  readonly podRange: string;
  /** Address range of the cluster's hosts. It is assumed to be the network segment of this host. */
  readonly hostRange: string;
}

/** Returns undefined if neither firewalld nor ufw is active. */
export async function gatherFirewall(nodeIp: string): Promise<Firewall | undefined> {
  const podRange =
    findPodRange((await output('iptables-save', '-t', 'nat')) ?? '') ??
    defaultClusterConfiguration().networking.podSubnet;
  const ranges = { podRange, hostRange: segmentOf(nodeIp) };
  if ((await output('firewall-cmd', '--state')) !== undefined) {
    const ports = await output('firewall-cmd', '--list-ports');
    const sources = await output('firewall-cmd', '--zone=trusted', '--list-sources');
    const rules = (await output('firewall-cmd', '--list-rich-rules')) ?? '';
    const tunnels = /port="8472" protocol="udp" accept/.test(rules) ? tunnelPort : '';
    return { program: 'firewalld', allowed: `${ports} ${sources} ${tunnels}`.split(/\s+/), ...ranges };
  }
  const status = await output('ufw', 'status');
  if (status?.startsWith('Status: active') !== true) return undefined;
  return { program: 'ufw', allowed: parseUfwStatus(status), ...ranges };
}

/**
 * Checks whether the firewall allows the traffic of the cluster. The suggested fix is a command that adds the rules.
 */
export function evaluateFirewall(firewall: Firewall, role: 'control-plane' | 'worker') {
  const { program, allowed, podRange } = firewall;
  const ports = role === 'worker' ? workerPorts : controlPlanePorts;
  const missing = [...ports, podRange].filter((entry) => !allowed.includes(entry));
  const check = 'firewall';
  if (missing.length === 0) return { check, ok: true, fatal: false, found: `${program}, with the necessary rules` };
  const problem = `${program} blocks traffic of the cluster: ${missing.join(', ')}`;
  return { check, ok: false, fatal: false, problem, remedy: commandFor(firewall, missing) };
}

function commandFor({ program, podRange, hostRange }: Firewall, missing: readonly string[]): string {
  const ports = missing.filter((entry) => entry !== podRange && entry !== tunnelPort);
  const opensTunnels = missing.includes(tunnelPort);
  const trustsPods = missing.includes(podRange);
  const tunnelRule = `rule family="ipv4" source address="${hostRange}" port port="8472" protocol="udp" accept`;
  const commands =
    program === 'ufw'
      ? [
          ...ports.map((port) => `ufw allow ${port}`),
          ...(opensTunnels ? [`ufw allow proto udp from ${hostRange} to any port 8472`] : []),
          ...(trustsPods ? [`ufw allow from ${podRange}`] : []),
        ]
      : [
          ...ports.map((port) => `firewall-cmd --permanent --add-port=${port}`),
          ...(opensTunnels ? [`firewall-cmd --permanent --add-rich-rule='${tunnelRule}'`] : []),
          ...(trustsPods ? [`firewall-cmd --permanent --zone=trusted --add-source=${podRange}`] : []),
          'firewall-cmd --reload',
        ];
  return commands.join(' && ');
}

/** Returns the IPv4 network of the interface with this address, or the address itself if there is no such interface. */
function segmentOf(address: string): string {
  const all = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
  const found = all.find((one) => one.address === address && one.family === 'IPv4');
  return found?.cidr ? formatCidr(networkOf(mustParseCidr(found.cidr))) : address;
}

/**
 * Returns the ports and address ranges that ufw allows.
 * @param status output of `ufw status`, with lines such as "6443/tcp  ALLOW  Anywhere"
 */
export function parseUfwStatus(status: string): string[] {
  return [...status.matchAll(/^(\S+) +ALLOW(?: IN)? +(\S+)/gm)].flatMap(([, to = '', from = '']) =>
    [to, from].filter((part) => part !== 'Anywhere'),
  );
}

/** Returns the address range of pods from the kubelet's iptables rules, which exist after its first start. */
function findPodRange(rules: string): string | undefined {
  return /^-A WHERRY-POSTROUTING -s \S+ -d (\S+) -j RETURN$/m.exec(rules)?.[1];
}

/** Returns the output of a program, or undefined if it is not installed or fails. */
async function output(program: string, ...args: string[]): Promise<string | undefined> {
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`, LC_ALL: 'C' };
  try {
    return await runProgram(program, args, { timeoutMs, maxOutputBytes: 1 << 28, env });
  } catch {
    return undefined;
  }
}
