// Turns names into addresses, with /etc/hosts and /etc/resolv.conf.
import { parseIp } from '@wherry/basics/ip';
import { readHosts, readTable } from '../commands/databases.ts';
import { CommandError } from '../kernel/errors.ts';
import type { DnsResponse, DnsType, NetworkFailure } from '../kernel/system.ts';
import type { Task } from '../kernel/task.ts';

interface ResolverConfiguration {
  readonly server: string;
  readonly searchDomains: string[];
  /** A name with fewer dots is first tried in the search domains. */
  readonly ndots: number;
}

export interface ResolvedHost {
  readonly address: string;
  /** Missing if the host is an address, or is in /etc/hosts. */
  readonly dnsName?: string;
}

interface LookUpOptions {
  readonly server?: string;
  readonly timeoutMs?: number;
  /** Called at once if the name gets no records, unless it is a name outside the cluster. */
  readonly onFailure?: (server: string) => void;
}

export const queryTimeoutMs = 5000;
const maxNameBytes = 254;
const maxSearchDomains = 32;

/** Returns the address of a host, as the C library does. */
export async function resolveHost(task: Task, host: string, timeoutMs = Infinity): Promise<ResolvedHost | undefined> {
  if (isAddress(host)) return { address: host };
  const known = readHosts(task).find(({ names }) => names.includes(host.toLowerCase()));
  if (known) return { address: known.address };
  const onFailure = (server: string) => task.system.network.reportUnresolved?.(server, host);
  const responses = await lookUp(task, host, ['A', 'AAAA'], { timeoutMs, onFailure });
  if (typeof responses === 'string') return undefined;
  const records = responses.flatMap(({ answers }) => answers);
  const record = records.find(({ type }) => type === 'A' || type === 'AAAA');
  return record && { address: record.data, dnsName: host };
}

export async function requireHost(task: Task, host: string): Promise<ResolvedHost> {
  const resolved = await resolveHost(task, host);
  if (!resolved) throw new CommandError(`bad address '${host}'`);
  return resolved;
}

/** Tries the search domains until a name has records. Returns one response for each type. */
export async function lookUp(
  task: Task,
  name: string,
  types: DnsType[],
  { server = readResolvConf(task).server, timeoutMs = Infinity, onFailure }: LookUpOptions,
): Promise<DnsResponse[] | Exclude<NetworkFailure, 'outside'>> {
  let best = types.map((): DnsResponse => ({ code: 'NXDOMAIN', answers: [] }));
  let isOutside = false;
  for (const candidate of candidateNames(name, readResolvConf(task))) {
    await task.work(512);
    const results = types.map((type) => task.system.network.query(server, candidate.replace(/\.$/, ''), type));
    const failure = results.find((result) => typeof result === 'string');
    if (failure === 'dropped' || failure === 'refused') {
      onFailure?.(server);
      if (failure === 'dropped') await task.sleep(Math.min(timeoutMs, queryTimeoutMs));
      return failure;
    }
    if (failure === 'outside') isOutside = true;
    const responses = results.filter((result) => typeof result !== 'string');
    if (responses.some(({ answers }) => answers.length > 0)) return responses;
    // A name without records, or a failure of the server, is a better answer than "no such name".
    if (responses.some(({ code }) => code !== 'NXDOMAIN')) best = responses;
  }
  if (isOutside && best[0]?.code === 'NXDOMAIN') task.notSimulated(`the name ${name} outside the cluster`, 'network');
  else onFailure?.(server);
  return best;
}

export function readResolvConf(task: Task): ResolverConfiguration {
  const rows = readTable(task, 'resolv.conf');
  const values = (key: string) => rows.flatMap(([first, ...rest]) => (first === key ? rest : []));
  const [server = '127.0.0.1'] = values('nameserver');
  const [, ndots = '1'] = /ndots:(\d+)/.exec(values('options').join()) ?? [];
  return { server, searchDomains: values('search').slice(0, maxSearchDomains), ndots: Number(ndots) };
}

/** Returns whether a host is an IPv6 or IPv4 address, and so needs no lookup. */
export function isAddress(host: string): boolean {
  if (host.includes(':')) return parseIp(host) !== undefined;
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(host) && host.split('.').every((byte) => Number(byte) < 256);
}

/** Returns the full names to ask for, in order. A name with a final dot is complete already. */
function candidateNames(name: string, { searchDomains, ndots }: ResolverConfiguration): string[] {
  if (name.length > maxNameBytes) return [];
  if (name.endsWith('.')) return [name];
  const searched = searchDomains.map((domain) => `${name}.${domain}`);
  const dots = name.split('.').length - 1;
  return dots < ndots ? [...searched, name] : [name, ...searched];
}
