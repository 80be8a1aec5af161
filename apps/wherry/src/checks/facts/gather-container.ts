import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { ProgramError, runProgram } from '@wherry/basics';
import { unlessFailing } from '../../host/expected-errors.ts';
import { isOnPath } from '../../host/packages.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';

/** Facts about a host that is a system container of LXC, as those of Proxmox and Incus are. */
export interface ContainerFacts {
  /** Whether a runtime may mount /proc for its containers; undefined if this could not be tested. */
  allowsNesting: boolean | undefined;
  /** Whether lxcfs shows the memory and CPUs of the container in /proc. */
  hasLxcfs: boolean;
  /** The outer host's net.core.wmem_default. */
  sendBufferBytes: number;
}

const probeTimeoutMs = 10_000;

/** @param root the folder that contains /run and /proc */
export function isSystemContainer(root = ''): boolean {
  const read = (path: string) => unlessFailing(['EACCES', 'EPERM'], () => readFileIfExists(`${root}${path}`));
  // LXC sets a variable for the first process, which only root can read. systemd copies it into a file.
  if (read('/run/systemd/container')?.trim() === 'lxc') return true;
  return read('/proc/1/environ')?.split('\0').includes('container=lxc') === true;
}

/** Returns undefined if this host is not a system container. */
export async function gatherContainer(): Promise<ContainerFacts | undefined> {
  if (!isSystemContainer()) return undefined;
  return {
    allowsNesting: await canMountProc(),
    hasLxcfs: readFileIfExists('/proc/self/mounts')?.includes(' /proc/meminfo ') === true,
    sendBufferBytes: await readSendBufferBytes(),
  };
}

/** The mount ends with its temporary namespace. */
async function canMountProc(): Promise<boolean | undefined> {
  if (process.getuid?.() !== 0 || !isOnPath('unshare') || !isOnPath('mount')) return undefined;
  try {
    await runProgram('unshare', ['--mount', 'mount', '-t', 'proc', 'proc', tmpdir()], { timeoutMs: probeTimeoutMs });
    return true;
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    return error.reason === 'failed' ? false : undefined;
  }
}

/** Reads the size from a new socket, because older kernels hide the sysctl from containers. */
async function readSendBufferBytes(): Promise<number> {
  await using socket = createSocket('udp4');
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return socket.getSendBufferSize();
}
