import { accessSync, constants, existsSync, readFileSync, statSync } from 'node:fs';
import { hostname, networkInterfaces } from 'node:os';
import { dirname, resolve } from 'node:path';
import { formatIp, parseIp, unmapIp } from '@wherry/basics';
import { readAddressState } from '@wherry/host';
import type { Registry } from 'prom-client';
import type { FlagValues } from './flags.ts';
import type { Logger } from './logger.ts';

/** The context of `checkStart`. */
export interface CheckContext<F> {
  readonly flags: FlagValues<F>;
  /** The result of `readConfiguration`, if the file of --config has a kind. */
  readonly configuration?: unknown;
  /** The keys of the flags that the command line or the file sets. Credentials are checked only if they are given. */
  readonly given: ReadonlySet<string>;
  readonly log: Logger;
  readonly metrics: Registry;
}

/** Runs `check` if the flag has a value. @throws {Error} with the flag and its value before the reason */
export async function checkFlag(
  flag: string,
  value: string | undefined,
  check: (value: string) => unknown,
): Promise<void> {
  try {
    if (value) await check(value);
  } catch (cause) {
    throw new Error(`${flag}=${value}: ${(cause as Error).message}`, { cause });
  }
}

/** @throws {Error} if the file can be neither written nor created with its folders */
export function checkWritableFile(path: string): void {
  if (path.endsWith('/') || (existsSync(path) && statSync(path).isDirectory())) throw new Error('it is a directory');
  if (existsSync(path)) return accessSync(path, constants.W_OK);
  let folder = dirname(resolve(path));
  while (!existsSync(folder)) folder = dirname(folder);
  if (!statSync(folder).isDirectory()) throw new Error(`${folder} is not a directory`);
  accessSync(folder, constants.W_OK);
}

/** @throws {Error} if a server cannot listen on the address */
export async function checkListenAddress(host: string): Promise<void> {
  if (!(await isOwnAddress(host))) throw new Error('it is not an address of this host');
}

async function isOwnAddress(host: string): Promise<boolean> {
  const parsed = parseIp(host.replace(/%.*/, ''));
  // A name with a domain is accepted, because its lookup would need the network.
  if (parsed === undefined) return ['localhost', hostname()].includes(host) || /\.[a-z][\w-]*$/i.test(host);
  const ip = unmapIp(parsed);
  const address = formatIp(ip);
  if (ip.value === 0n || address.startsWith('127.')) return true;
  if (Object.values(networkInterfaces()).some((list) => list?.some((own) => own.address === address))) return true;
  // The list above lacks interfaces without a carrier.
  if ((await readAddressState(address)).isAssigned) return true;
  const allowsAll = `/proc/sys/net/ipv${ip.family}/ip_nonlocal_bind`;
  return existsSync(allowsAll) && readFileSync(allowsAll, 'utf8').trim() === '1';
}
