import { kvService } from '@wherry/store/etcd-proto';
import type { EtcdClient } from '../harness/store/etcd-client.ts';

const page = 1_000;

/** Returns the current keys and values with a prefix, with a linearizable read. */
export async function readAll(client: EtcdClient, prefix: string): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const rangeEnd = `${prefix.slice(0, -1)}${String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)}`;
  for (let key = prefix; ; ) {
    const { kvs, more } = await client.call(kvService.range, { key, rangeEnd, limit: page }, 10_000);
    for (const kv of kvs) found.set(kv.key, Buffer.from(kv.value).toString());
    const last = kvs.at(-1);
    if (!more || last === undefined) return found;
    key = `${last.key}\0`;
  }
}

/** Returns the acknowledged writes whose value is missing or different. */
export function lost(acknowledged: ReadonlyMap<string, string>, found: ReadonlyMap<string, string>): string[] {
  return [...acknowledged].filter(([key, value]) => found.get(key) !== value).map(([key]) => key);
}
