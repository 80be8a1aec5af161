import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Host } from './host.ts';

/** The state of a host that Wherry may change, as lists of lines. It must be equal before `init` and after `reset`. */
export interface Traces {
  files: string[];
  units: string[];
  processes: string[];
  links: string[];
  addresses: string[];
  routes: string[];
  neighbours: string[];
  rules: string[];
  settings: string[];
  mounts: string[];
  containers: string[];
  images: string[];
  volumes: string[];
}

export async function tracesOf(host: Host): Promise<Traces> {
  const { docker } = host.engine;
  const [containers, images, { Volumes: volumes }] = await Promise.all([
    docker.listContainers({ all: true }),
    docker.listImages({ all: true }),
    docker.listVolumes(),
  ]);
  const lines = async (...command: string[]): Promise<string[]> => (await host.ok(command)).split('\n').filter(Boolean);
  return {
    files: [...filesBelow(host.home), ...(await lines('find', '/var/lib', '-maxdepth', '1', '-name', 'kubelet'))],
    units: await lines('find', '/etc/systemd', '-name', '*wherry*'),
    processes: host.virtual.cgroup
      .processes()
      .map(commandLineOf)
      .filter((line) => !ofEmptyHost.test(line))
      .toSorted(),
    links: (await lines('ip', '-brief', 'link')).map((line) => withoutPeer(line.split(/\s+/)[0] as string)).toSorted(),
    addresses: [
      ...(await lines('ip', '-brief', '-4', 'address')),
      ...(await lines('ip', '-brief', '-6', 'address', 'show', 'scope', 'global')),
    ]
      .map((line) => withoutPeer(line.trimEnd()))
      .toSorted(),
    routes: await lines('ip', 'route', 'show', 'table', 'all', 'type', 'unicast'),
    neighbours: (await lines('ip', 'neighbour', 'show', 'nud', 'permanent')).toSorted(),
    rules: [
      ...rulesOf(await lines('iptables-save')),
      ...rulesOf(await lines('ip6tables-save')),
      // The tables of iptables stay when they are empty.
      ...(await lines('nft', 'list', 'tables')).filter((line) => !/ (filter|nat|mangle|raw)$/.test(line)),
    ],
    settings: settings.map((name) => `${name}=${host.read(`/proc/sys/net/${name}`)}`),
    mounts: host.mountsBelow(host.folder).filter((path) => !path.startsWith(host.engine.folder)),
    containers: containers.map(({ Names }) => Names.join(' ')).toSorted(),
    images: images.flatMap(({ RepoTags, Id }) => RepoTags ?? [Id]).toSorted(),
    volumes: (volumes ?? []).map(({ Name }) => Name).toSorted(),
  };
}

/** The command lines of the engine and of the system, and the empty one of a process that has just ended. */
const ofEmptyHost = /^$|^sleep infinity$|boot-systemd|^\S*\b(dockerd|containerd|systemd|journalctl|dbus-daemon)\b/;

const settings = [
  'ipv4/ip_forward',
  'ipv4/conf/all/route_localnet',
  'netfilter/nf_conntrack_tcp_timeout_established',
  'netfilter/nf_conntrack_tcp_timeout_close_wait',
  'bridge/bridge-nf-call-iptables',
  'bridge/bridge-nf-call-ip6tables',
  'ipv6/conf/all/forwarding',
  'ipv6/conf/eth0/accept_ra',
];

/** Scheduled backups stay after a reset, so they and their folders do not count. */
export function filesBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
    .filter((path) => !/^state(\/backups(\/wherry-.*\.backup)?)?$/.test(path))
    .toSorted();
}

function commandLineOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}

/** Returns rules, additional chains and policies, without counters and unused tables. */
function rulesOf(saved: readonly string[]): string[] {
  return saved
    .filter((line) => line.startsWith('-A ') || (line.startsWith(':') && !/^:[A-Z]+ ACCEPT /.test(line)))
    .map((line) => line.replace(/ \[\d+:\d+\]$/, ''));
}

/** Removes the interface number of the other end of a link, which changes with each reboot. */
function withoutPeer(line: string): string {
  return line.replace(/@if\d+/, '').replaceAll(/\s+/g, ' ');
}
