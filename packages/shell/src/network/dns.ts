import { Options } from '../commands/arguments.ts';
import { readHosts, readTable } from '../commands/databases.ts';
import { CommandError, NotSimulated } from '../kernel/errors.ts';
import type { DnsRecord, DnsResponse, DnsType, NetworkFailure } from '../kernel/system.ts';
import type { Task } from '../kernel/task.ts';
import { joinHostPort } from './connections.ts';

const queryTimeoutMs = 5000;
const maxNameBytes = 254;
const knownTypes: readonly DnsType[] = ['A', 'AAAA', 'PTR', 'SRV', 'CNAME', 'TXT'];
const noServers = ';; connection timed out; no servers could be reached\n\n';

/** Returns the address of a host, as the C library does. */
export async function resolveHost(task: Task, host: string, timeoutMs = Infinity): Promise<string | undefined> {
  if (isAddress(host)) return host;
  const known = readHosts(task).find(({ names }) => names.includes(host.toLowerCase()));
  if (known) return known.address;
  const responses = await lookUp(task, host, ['A', 'AAAA'], { timeoutMs });
  if (typeof responses === 'string') return undefined;
  return responses.flatMap(({ answers }) => answers).find(({ type }) => type === 'A' || type === 'AAAA')?.data;
}

export async function requireHost(task: Task, host: string): Promise<string> {
  const address = await resolveHost(task, host);
  if (!address) throw new CommandError(`bad address '${host}'`);
  return address;
}

/** Busybox 1.35 applies no search domains to a name with a dot. Tutorials use versions that do, and so does this one. */
export async function nslookup(task: Task): Promise<number> {
  const args = task.args.map((arg) => arg.replace(/^-(type|q|query|querytype)=/, '--type='));
  const options = new Options({ name: 'nslookup', args }, 'type=');
  const [host = '', serverName] = options.expect(1, 2);
  const server = serverName ? await requireHost(task, serverName) : readConfiguration(task).server;
  const name = isAddress(host) ? reverseName(host) : host;
  const types = options.has('type') ? options.all('type') : isAddress(host) ? ['PTR'] : ['A', 'AAAA'];
  const responses = await lookUp(task, name, types.map(parseType), { server });
  if (responses === 'refused') {
    await task.printError(`nslookup: write to '${server}': Connection refused\n`);
    await task.sleep(queryTimeoutMs);
  }
  if (typeof responses === 'string') return task.print(noServers).then(() => 1);
  await task.print(`Server:\t\t${serverName ?? server}\nAddress:\t${joinHostPort(server, 53)}\n\n`);
  for (const { code, answers } of responses) {
    const failure = `** server can't find ${name.replace(/\.$/, '')}: ${code}\n`;
    await task.print(`${code === 'NOERROR' ? answers.map(describeRecord).join('') : failure}\n`);
  }
  return responses.every(({ code }) => code === 'NOERROR') ? 0 : 1;
}

export async function dig(task: Task): Promise<number> {
  const options = new Options(task, 't= x');
  if (!task.args.includes('+short')) throw new NotSimulated('dig without +short');
  let name = '';
  let type = options.get('t') ?? (options.has('x') ? 'PTR' : 'A');
  let server = readConfiguration(task).server;
  for (const arg of options.operands.filter((arg) => arg !== '+short' && arg !== '+search')) {
    if (arg.startsWith('@')) server = await requireHost(task, arg.slice(1));
    else if (knownTypes.some((known) => known === arg.toUpperCase())) type = arg;
    else if (name || arg.startsWith('+')) throw new NotSimulated(`the argument ${arg} of dig`);
    else name = options.has('x') ? reverseName(arg) : task.args.includes('+search') ? arg : arg.replace(/\.?$/, '.');
  }
  const responses = await lookUp(task, name, [parseType(type)], { server });
  if (typeof responses === 'string') return task.print(noServers).then(() => 9);
  for (const { type, data } of responses[0]!.answers)
    await task.print(`${data}${/PTR|SRV|CNAME/.test(type) ? '.' : ''}\n`);
  return 0;
}

/** Tries the search domains, and returns one response for each type. */
async function lookUp(
  task: Task,
  name: string,
  types: DnsType[],
  { server = readConfiguration(task).server, timeoutMs = Infinity },
): Promise<DnsResponse[] | Exclude<NetworkFailure, 'outside'>> {
  const { domains, ndots } = readConfiguration(task);
  const searched = domains.map((domain) => `${name}.${domain}`);
  const ordered = name.split('.').length > ndots ? [name, ...searched] : [...searched, name];
  let best = types.map((): DnsResponse => ({ code: 'NXDOMAIN', answers: [] }));
  let isOutside = false;
  for (const candidate of name.length > maxNameBytes ? [] : name.endsWith('.') ? [name] : ordered) {
    await task.work(512);
    const results = types.map((type) => task.system.network.query(server, candidate.replace(/\.$/, ''), type));
    const failure = results.find((result) => typeof result === 'string');
    if (failure === 'dropped') await task.sleep(Math.min(timeoutMs, queryTimeoutMs));
    if (failure && failure !== 'outside') return failure;
    isOutside ||= failure === 'outside';
    const responses = results.filter((result) => typeof result !== 'string');
    if (responses.some(({ answers }) => answers.length > 0)) return responses;
    if (responses.some(({ code }) => code !== 'NXDOMAIN')) best = responses;
  }
  if (isOutside && best[0]?.code === 'NXDOMAIN') task.notSimulated(`the name ${name} outside the cluster`, 'network');
  return best;
}

function readConfiguration(task: Task): { server: string; domains: string[]; ndots: number } {
  const rows = readTable(task, 'resolv.conf');
  const values = (key: string) => rows.flatMap(([first, ...rest]) => (first === key ? rest : []));
  const ndots = Number(/ndots:(\d+)/.exec(values('options').join())?.[1] ?? 1);
  return { server: values('nameserver')[0] ?? '127.0.0.1', domains: values('search').slice(0, 32), ndots };
}

function isAddress(host: string): boolean {
  if (host.includes(':')) return /^[\da-f:.]+$/i.test(host) && URL.canParse(`http://[${host}]`);
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(host) && host.split('.').every((byte) => Number(byte) < 256);
}

function reverseName(address: string): string {
  if (address.includes(':')) throw new NotSimulated('the reverse lookup of an IPv6 address');
  return `${address.split('.').reverse().join('.')}.in-addr.arpa.`;
}

function parseType(text: string): DnsType {
  const type = knownTypes.find((known) => known === text.toUpperCase());
  if (!type) throw new NotSimulated(`the record type ${text}`);
  return type;
}

function describeRecord({ name, type, data }: DnsRecord): string {
  const label = { PTR: 'name', SRV: 'service', CNAME: 'canonical name', TXT: 'text' }[type];
  return label ? `${name}\t${label} = ${data}\n` : `Name:\t${name}\nAddress: ${data}\n`;
}
