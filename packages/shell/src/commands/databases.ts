// The tables in /etc that the C library reads.
import { CommandError } from '../kernel/errors.ts';
import type { Task } from '../kernel/task.ts';

/** The lines of both files start with `NAME:PASSWORD:ID`. */
export type AccountDatabase = 'passwd' | 'group';

const maxTableBytes = 16 * 1024;
const numericId = /^\d{1,10}$/;

export function accountName(task: Task, database: AccountDatabase, id: number): string | undefined {
  return readAccounts(task, database).find((account) => account.id === String(id))?.name;
}

/** Returns the ID of a user or a group. A number needs no account. */
export function accountId(task: Task, database: AccountDatabase, name: string): number {
  if (numericId.test(name)) return Number(name);
  const id = readAccounts(task, database).find((account) => account.name === name)?.id;
  if (id !== undefined && numericId.test(id)) return Number(id);
  throw new CommandError(`unknown ${database === 'group' ? 'group' : 'user'} ${name}`);
}

export function readHosts(task: Task): { address: string; names: string[] }[] {
  return readTable(task, 'hosts').map(([address = '', ...names]) => ({ address, names }));
}

/** Returns the fields of each line of a file in /etc, without comments. A missing file counts as empty. */
export function readTable(task: Task, name: string, separator = /\s+/): string[][] {
  const data = task.files.stat(`/etc/${name}`)?.data ?? '';
  const rows = data.slice(0, maxTableBytes).split('\n');
  return rows.map((row) => row.replace(/#.*/, '').trim().split(separator));
}

function readAccounts(task: Task, database: AccountDatabase) {
  return readTable(task, database, /:/).map(([name, , id]) => ({ name, id }));
}
