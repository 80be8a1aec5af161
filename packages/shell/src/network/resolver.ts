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

export const queryTimeoutMs = 5000;
const maxNameBytes = 254;
const maxSearchDomains = 32;

/** Returns the address of a host, as the C library does. */
export async function resolveHost(task: Task, host: string, timeoutMs = Infinity): Promise<string | undefined> {
  if (isAddress(host)) return host;
  const known = readHosts(task).find(({ names }) => names.includes(host.toLowerCase()));
  if (known) return known.address;
  const responses = await lookUp(task, host, ['A', 'AAAA'], { timeoutMs });
  if (typeof responses === 'string') return undefined;
  const records = responses.flatMap(({ answers }) => answers);
  return records.find(({ type }) => type === 'A' || type === 'AAAA')?.data;
}

export async function requireHost(task: Task, host: string): Promise<string> {
  const address = await resolveHost(task, host);
  if (!address) throw new CommandError(`bad address '${host}'`);
  return address;
}

/** Tries the search domains until a name has records. Returns one response for each type. */
export async function lookUp(
  task: Task,
  name: string,
  types: DnsType[],
  { server = readResolvConf(task).server, timeoutMs = Infinity },
): Promise<DnsResponse[] | Exclude<NetworkFailure, 'outside'>> {
  let best = types.map((): DnsResponse => ({ code: 'NXDOMAIN', answers: [] }));
  let isOutside = false;
  for (const candidate of candidateNames(name, readResolvConf(task))) {
    await task.work(512);
    const results = types.map((type) => task.system.network.query(server, candidate.replace(/\.$/, ''), type));
    const failure = results.find((result) => typeof result === 'string');
    if (failure === 'dropped') await task.sleep(Math.min(timeoutMs, queryTimeoutMs));
    if (failure === 'dropped' || failure === 'refused') return failure;
    if (failure === 'outside') isOutside = true;
    const responses = results.filter((result) => typeof result !== 'string');
    if (responses.some(({ answers }) => answers.length > 0)) return responses;
    // A name without records, or a failure of the server, is a better answer than "no such name".
    if (responses.some(({ code }) => code !== 'NXDOMAIN')) best = responses;
  }
  if (isOutside && best[0]?.code === 'NXDOMAIN') task.notSimulated(`the name ${name} outside the cluster`, 'network');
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
