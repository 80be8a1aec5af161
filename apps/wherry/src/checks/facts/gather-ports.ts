import { readdirSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { unlessFailing } from '../../host/expected-errors.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { commandLineOf, stdoutPathOf, readFileIfExists } from '../../host/processes/proc.ts';
import type { PortInUse } from './host-facts.ts';

const listenState = '0A';

/** Returns the processes that listen on these TCP ports, in the network namespace of this process. */
export function findPortsInUse(ports: readonly number[], paths: ClusterPaths): PortInUse[] {
  const listening = [
    ...parseListeningSockets(readFileIfExists('/proc/net/tcp') ?? ''),
    ...parseListeningSockets(readFileIfExists('/proc/net/tcp6') ?? ''),
  ];
  const matching = listening.filter(({ port }) => ports.includes(port));
  if (matching.length === 0) return [];
  const holders = findSocketOwners(new Set(matching.map(({ inode }) => inode)));
  return [...new Set(matching.map(({ port }) => port))]
    .toSorted((a, b) => a - b)
    .map((port) => {
      const pid = matching.flatMap((one) => (one.port === port ? (holders.get(one.inode) ?? []) : []))[0];
      return pid === undefined ? { port } : { port, holder: { pid, ...describeProcess(pid, paths) } };
    });
}

/** Parses /proc/net/tcp, and returns the sockets in state LISTEN. */
export function parseListeningSockets(text: string): { port: number; inode: string }[] {
  return text
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/);
      return state === listenState ? { port: Number.parseInt(local.slice(local.lastIndexOf(':') + 1), 16), inode } : [];
    });
}

function findSocketOwners(inodes: ReadonlySet<string>): Map<string, number> {
  const found = new Map<string, number>();
  for (const entry of readdirSync('/proc')) {
    if (!/^\d+$/.test(entry)) continue;
    for (const target of openFiles(entry)) {
      const inode = /^socket:\[(\d+)\]$/.exec(target)?.[1];
      if (inode !== undefined && inodes.has(inode)) found.set(inode, Number(entry));
    }
    if (found.size === inodes.size) break;
  }
  return found;
}

/** Returns the open files of a process, or an empty list if it belongs to another user or has ended. */
function openFiles(pid: string): string[] {
  const hidden = ['ENOENT', 'ESRCH', 'EACCES', 'EPERM'];
  const descriptors = unlessFailing(hidden, () => readdirSync(`/proc/${pid}/fd`)) ?? [];
  return descriptors.flatMap((fd) => unlessFailing(hidden, () => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? []);
}

/** Describes a process, and recognizes daemons of this cluster by their log file or systemd unit. */
function describeProcess(pid: number, paths: ClusterPaths): { name: string; ours: boolean } {
  const [program = '', main] = commandLineOf(pid) ?? [];
  const log = stdoutPathOf(pid) ?? '';
  const unit = /\/(wherry-[^/]*)\.service$/m.exec(readFileIfExists(`/proc/${pid}/cgroup`) ?? '')?.[1];
  if (unit !== undefined) return { name: unit, ours: true };
  if (log.startsWith(`${paths.log}/`)) return { name: basename(log, '.log'), ours: true };
  return { name: basename(program) === 'node' ? `node ${main ?? ''}` : program, ours: false };
}
