import { existsSync, lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import Docker from 'dockerode';
import { programsFolder } from '../programs.ts';
import { ok } from '../run.ts';

const docker = new Docker();

/** Returns everything on the host that a cluster may change, in a form that can be compared. */
export async function hostState(): Promise<Record<string, unknown>> {
  const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');
  const engine =
    existsSync('/var/run/docker.sock') &&
    (await docker.ping().then(
      () => true,
      () => false,
    ));
  const rules = lines(await ok('iptables-save', [])).filter((line) => !/^[#:*]|^COMMIT/.test(line));
  const chains = lines(await ok('iptables-save', [])).filter((line) => line.startsWith(':') && line.includes(' - '));
  const sysctls = [
    'ipv4/ip_forward',
    'ipv4/conf/all/route_localnet',
    'netfilter/nf_conntrack_tcp_timeout_established',
    'netfilter/nf_conntrack_tcp_timeout_close_wait',
    'bridge/bridge-nf-call-iptables',
    'bridge/bridge-nf-call-ip6tables',
  ];
  const processes = await Promise.all(
    (await readdir('/proc')).filter((name) => /^\d+$/.test(name)).map(async (pid) => commandOf(pid)),
  );
  return {
    containers: engine
      ? (await docker.listContainers({ all: true })).map((c) => `${c.Names.join()} ${c.State}`).sort()
      : 'no engine',
    images: engine ? (await docker.listImages({ all: true })).map((image) => image.Id).sort() : 'no engine',
    networks: engine ? (await docker.listNetworks()).map((network) => network.Name).sort() : 'no engine',
    links: lines(await ok('ip', ['-brief', 'link'])).map((line) => line.split(/\s+/)[0]),
    routes: lines(await ok('ip', ['route'])),
    // In a sandbox, Docker leaves the mount of its own folder behind, also without Wherry.
    mounts: lines(readFileSync('/proc/self/mounts', 'utf8'))
      .filter((line) => !line.includes(' /var/lib/docker '))
      .map((line) => line.split(' ').slice(0, 3).join(' ')),
    rules,
    chains: chains.map((line) => line.split(' ')[0]),
    sysctls: sysctls.map((name) => [
      name,
      existsSync(`/proc/sys/net/${name}`) ? readFileSync(`/proc/sys/net/${name}`, 'utf8').trim() : 'absent',
    ]),
    processes: processes
      .filter((command) => command.includes(programsFolder) || /dockerd|containerd/.test(command))
      .sort(),
    kubeconfig: existsSync(`${homedir()}/.kube/config`) ? readFileSync(`${homedir()}/.kube/config`, 'utf8') : 'absent',
    places: ['/var/lib/wherry', '/var/lib/kubelet', '/etc/wherry', '/run/wherry', '/var/log/wherry'].filter((path) =>
      lstatSync(path, { throwIfNoEntry: false }),
    ),
  };
}

/**
 * Returns '' for processes in other network namespaces, because they belong to simulated hosts such as those of
 * test/hosts.
 */
function commandOf(pid: string): string {
  try {
    if (readlinkSync(`/proc/${pid}/ns/net`) !== readlinkSync('/proc/self/ns/net')) return '';
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return ''; // The process has ended in the meantime.
  }
}
