import { joinHostPort } from '@wherry/basics/ip';
import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { type Socket, socketPair } from '../kernel/streams.ts';
import type { Task } from '../kernel/task.ts';
import type { ResolvedHost } from './resolver.ts';

/** Linux gives up on an unanswered connection after this time. */
export const connectTimeoutMs = 127_000;
export const maxPort = 65535;

type ConnectFailure = 'Connection refused' | 'Connection timed out' | 'Network is unreachable';
type Accept = (socket: Socket, from: string) => void;

/** Opens a TCP connection, or returns the message of the C library for its failure. */
export async function connect(
  task: Task,
  { address, dnsName }: ResolvedHost,
  port: number,
  timeoutMs: number,
): Promise<Socket | ConnectFailure> {
  await task.work();
  const result = task.system.network.connect(address, port, dnsName);
  if (typeof result !== 'string') return result;
  if (result === 'refused') return 'Connection refused';
  if (result === 'outside') return reportOutside(task, address);
  if (result === 'dropped') {
    await task.sleep(Math.min(timeoutMs, connectTimeoutMs));
    return 'Connection timed out';
  }
  // The port is open, but its program is not simulated. So the connection succeeds, and ends at once.
  task.notSimulated(`the program at ${joinHostPort(address, port)}`, 'network');
  const [near, far] = socketPair();
  far.close();
  return near;
}

/** Reports an address outside the cluster as not simulated, and returns the failure that the command shows. */
export function reportOutside(task: Task, address: string): ConnectFailure {
  task.notSimulated(`the address ${address} outside the cluster`, 'network');
  return 'Network is unreachable';
}

/** Listens until the process ends, or until the returned function is called. */
export function listen(task: Task, host: string, port: number, accept: Accept): () => void {
  const { network } = task.system;
  const address = bindAddress(host);
  const isOwn = ['', '::1', ...network.addresses].includes(address) || address.startsWith('127.');
  if (!isOwn) throw new CommandError('bind: Cannot assign requested address');
  let close = network.listen(address, port, accept);
  if (!close) throw new CommandError('bind: Address already in use');
  const closeOnce = () => {
    close?.();
    close = undefined;
  };
  task.onEnd(closeOnce);
  return closeOnce;
}

/** Parses the number of a port. Ranges and the names of services are not simulated. */
export function parsePort(text: string): number {
  if (/^\d+-\d+$|^[a-z]+$/.test(text)) throw new NotSimulated(`the port ${text}`);
  if (!/^\d+$/.test(text) || Number(text) > maxPort) throw new CommandError(`bad port '${text}'`);
  return Number(text);
}

/** Returns a host as `Network.listen` takes it: without brackets, and '' for all addresses. */
function bindAddress(host: string): string {
  if (host === 'localhost') return '127.0.0.1';
  if (host === '0.0.0.0' || host === '[::]') return '';
  return host.replace(/[[\]]/g, '');
}
