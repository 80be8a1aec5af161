import { mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';

/** The file in which a daemon keeps the URLs of the apiservers. It has no keys, so the kubeconfig can stay read-only. */
interface ServerList {
  readonly version: 1;
  readonly servers: readonly string[];
}

/** Returns the URLs in a list of apiservers, or the reason why it has none. */
export function readServerList(path: string): readonly string[] | 'missing' | 'damaged' {
  let list: Partial<ServerList> | null;
  try {
    list = JSON.parse(readFileSync(path, 'utf8')) as Partial<ServerList> | null;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'missing' : 'damaged';
  }
  if (list?.version !== 1 || !Array.isArray(list.servers)) return 'damaged';
  return list.servers.every(isServerUrl) ? list.servers : 'damaged';
}

export async function writeServerList(path: string, servers: readonly string[]): Promise<void> {
  const list: ServerList = { version: 1, servers };
  mkdirSync(dirname(path), { recursive: true });
  await writeFileAtomically(path, `${JSON.stringify(list, null, 2)}\n`);
}

function isServerUrl(value: unknown): value is string {
  return typeof value === 'string' && URL.parse(value)?.protocol === 'https:';
}
