import { joinHostPort } from '@wherry/basics/ip';
import { Options } from '../commands/options.ts';
import { NotSimulated } from '../kernel/errors.ts';
import type { DnsRecord, DnsType } from '../kernel/system.ts';
import type { Task } from '../kernel/task.ts';
import { isAddress, lookUp, queryTimeoutMs, readResolvConf, requireHost } from './resolver.ts';

const knownTypes: readonly DnsType[] = ['A', 'AAAA', 'PTR', 'SRV', 'CNAME', 'TXT'];
const recordLabels = new Map(Object.entries({ PTR: 'name', SRV: 'service', CNAME: 'canonical name', TXT: 'text' }));
const noServers = ';; connection timed out; no servers could be reached\n\n';

/**
 * `nslookup [-type=TYPE] HOST [SERVER]` prints the records of a name, or the name of an address.
 * Busybox 1.35 applies no search domains to a name with a dot. Tutorials use versions that do, and so does this one.
 */
export async function nslookup(task: Task): Promise<number> {
  const args = task.args.map((arg) => arg.replace(/^-(type|q|query|querytype)=/, '--type='));
  const options = new Options({ name: 'nslookup', args }, 'type=');
  const [host, serverName] = options.expect(1, 2);
  const server = serverName ? (await requireHost(task, serverName)).address : readResolvConf(task).server;
  const name = isAddress(host) ? reverseName(host) : host;
  const defaultTypes = isAddress(host) ? ['PTR'] : ['A', 'AAAA'];
  const types = options.has('type') ? options.all('type') : defaultTypes;

  const responses = await lookUp(task, name, types.map(parseType), { server });
  if (responses === 'refused') {
    await task.printError(`nslookup: write to '${server}': Connection refused\n`);
    await task.sleep(queryTimeoutMs);
  }
  if (typeof responses === 'string') {
    await task.print(noServers);
    return 1;
  }
  await task.print(`Server:\t\t${serverName ?? server}\nAddress:\t${joinHostPort(server, 53)}\n\n`);
  for (const { code, answers } of responses) {
    if (code === 'NOERROR') await task.print(`${answers.map(describeRecord).join('')}\n`);
    else await task.print(`** server can't find ${name.replace(/\.$/, '')}: ${code}\n\n`);
  }
  return responses.every(({ code }) => code === 'NOERROR') ? 0 : 1;
}

/** `dig +short [+search] [@SERVER] [[-t] TYPE] (NAME | -x ADDRESS)` prints the data of records. */
export async function dig(task: Task): Promise<number> {
  const options = new Options(task, 't= x');
  if (!task.args.includes('+short')) throw new NotSimulated('dig without +short');
  let name = '';
  let type = options.get('t') ?? (options.has('x') ? 'PTR' : 'A');
  let { server } = readResolvConf(task);
  for (const arg of options.operands) {
    if (arg === '+short' || arg === '+search') continue;
    if (arg.startsWith('@')) server = (await requireHost(task, arg.slice(1))).address;
    else if (findType(arg)) type = arg;
    else if (name || arg.startsWith('+')) throw new NotSimulated(`the argument ${arg} of dig`);
    else name = nameToDig(task, options, arg);
  }

  const responses = await lookUp(task, name, [parseType(type)], { server });
  if (typeof responses === 'string') {
    await task.print(noServers);
    return 9;
  }
  for (const record of responses.flatMap(({ answers }) => answers)) {
    const endsWithName = /PTR|SRV|CNAME/.test(record.type);
    await task.print(endsWithName ? `${record.data}.\n` : `${record.data}\n`);
  }
  return 0;
}

/** Without +search, dig takes a name as complete. */
function nameToDig(task: Task, options: Options, operand: string): string {
  if (options.has('x')) return reverseName(operand);
  if (task.args.includes('+search') || operand.endsWith('.')) return operand;
  return `${operand}.`;
}

/** Returns the name of the PTR record for an address. */
function reverseName(address: string): string {
  if (address.includes(':')) throw new NotSimulated('the reverse lookup of an IPv6 address');
  return `${address.split('.').reverse().join('.')}.in-addr.arpa.`;
}

function findType(text: string): DnsType | undefined {
  return knownTypes.find((known) => known === text.toUpperCase());
}

function parseType(text: string): DnsType {
  const type = findType(text);
  if (!type) throw new NotSimulated(`the record type ${text}`);
  return type;
}

function describeRecord({ name, type, data }: DnsRecord): string {
  const label = recordLabels.get(type);
  return label ? `${name}\t${label} = ${data}\n` : `Name:\t${name}\nAddress: ${data}\n`;
}
