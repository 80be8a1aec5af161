import { splitOnce } from '../../kernel/bytes.ts';
import { CommandError } from '../../kernel/errors.ts';
import type { Task } from '../../kernel/task.ts';
import { ascending } from '../../values/operators.ts';
import { type AccountDatabase, accountName, readHosts } from '../databases.ts';
import { Options } from '../options.ts';

/** `id [-u | -g | -G] [-n]` prints the user, the group, all groups, or by default all three. -n prints only names. */
export async function id(task: Task): Promise<void> {
  const options = new Options(task, 'u g G n');
  options.expect(0, 0);
  const { uid, gid, groups } = task.files.user;
  const isFull = !options.has('u') && !options.has('g') && !options.has('G');
  const show = (database: AccountDatabase, number: number): string => {
    const name = accountName(task, database, number);
    if (options.has('n')) {
      if (!name) throw new CommandError(`unknown ID ${number}`);
      return name;
    }
    return isFull && name ? `${number}(${name})` : String(number);
  };
  const showGroup = (number: number) => show('group', number);
  const allGroups = [...new Set([gid, ...groups])];
  if (options.has('u')) return task.print(`${show('passwd', uid)}\n`);
  if (options.has('g')) return task.print(`${showGroup(gid)}\n`);
  if (options.has('G')) return task.print(`${allGroups.map(showGroup).join(' ')}\n`);
  const sorted = allGroups.sort(ascending).map(showGroup);
  await task.print(`uid=${show('passwd', uid)} gid=${showGroup(gid)} groups=${sorted.join(',')}\n`);
}

/** `whoami` prints the name of the user. */
export async function whoami(task: Task): Promise<void> {
  new Options(task).expect(0, 0);
  const name = accountName(task, 'passwd', task.files.user.uid);
  if (!name) throw new CommandError(`unknown uid ${task.files.user.uid}`);
  await task.print(`${name}\n`);
}

/** `hostname [-i | -d | -f | -s]` prints the host name, or the addresses, the domain, the full or the short name. */
export async function hostname(task: Task): Promise<void> {
  const options = new Options(task, 'i|I f|fqdn s d');
  options.expect(0, 0);
  const { hostname, network } = task.system;
  if (options.has('i')) return task.print(`${network.addresses.join(' ')}\n`);
  // The full name is the first one on the host's line of /etc/hosts.
  const line = readHosts(task).find(({ names }) => names.includes(hostname));
  const fullName = line?.names[0] ?? hostname;
  const [shortName, domain] = splitOnce(fullName, '.');
  if (options.has('d')) return task.print(domain === undefined ? '' : `${domain}\n`);
  if (options.has('f')) return task.print(`${fullName}\n`);
  await task.print(`${options.has('s') ? shortName : hostname}\n`);
}

/** `uname [-asnrmo]` prints facts about the system, by default the name of its kernel. */
export async function uname(task: Task): Promise<void> {
  const options = new Options(task, 'a s n r m o');
  options.expect(0, 0);
  const facts = { s: 'Linux', n: task.system.hostname, r: '0.0.0-simulated', m: 'x86_64', o: 'GNU/Linux' };
  const chosen = Object.entries(facts).filter(([flag]) => options.has(flag) || options.has('a'));
  const line = chosen.map(([, fact]) => fact).join(' ');
  await task.print(`${line || facts.s}\n`);
}
