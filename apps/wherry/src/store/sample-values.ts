import type { RestClient } from '@wherry/client';
import { statusOf } from '@wherry/command-line';
import { kvService } from '@wherry/store/etcd-proto';
import type { EtcdClient } from './etcd-client.ts';

/** A page of the largest values must fit into one response. */
const pageSize = 40;
const maxValuesPerResource = 10_000;
const maxPrefixBytes = 300;
const timeoutMs = 10_000;

/**
 * Returns one stored value for each resource and each encryption key that it uses, and one that is not encrypted.
 * Values that the apiserver cannot read today are left out, so that a lost key does not prevent all restarts.
 * @returns the values in base64, by their storage keys
 */
export async function sampleStoredValues(etcd: EtcdClient, client: RestClient): Promise<Record<string, string>> {
  const samples: Record<string, string> = {};
  const seen = new Set<string>();
  for await (const { resource, key, value } of storedValues(etcd)) {
    const [prefix = ''] = /^k8s:enc:\w+:v1:[^:]*:/.exec(value.toString('latin1', 0, maxPrefixBytes)) ?? [];
    if (seen.has(`${resource}/${prefix}`)) continue;
    seen.add(`${resource}/${prefix}`);
    if (!(await isUnreadable(client, key))) samples[key] = value.toString('base64');
  }
  return samples;
}

async function* storedValues(etcd: EtcdClient): AsyncGenerator<{ resource: string; key: string; value: Buffer }> {
  // "0" is the character after "/".
  const range = { rangeEnd: '/registry0', limit: pageSize, serializable: true };
  const counts = new Map<string, number>();
  for (let next = '/registry/'; ; ) {
    const { kvs, more } = await etcd.call(kvService.range, { ...range, key: next });
    for (const { key, value } of kvs) {
      const [, , resource = ''] = key.split('/');
      const count = (counts.get(resource) ?? 0) + 1;
      counts.set(resource, count);
      next = count < maxValuesPerResource ? `${key}\0` : `/registry/${resource}0`;
      yield { resource, key, value: Buffer.from(value) };
    }
    if (!more) return;
  }
}

/** @param key has the form /registry/PLURAL[.GROUP]/[NAMESPACE/]NAME */
async function isUnreadable(client: RestClient, key: string): Promise<boolean> {
  const [, , resource = '', ...names] = key.split('/').map(encodeURIComponent);
  const [plural, ...group] = resource.split('.');
  const get = <T>(path: string): Promise<T> => client.request<T>({ method: 'GET', path, timeoutMs });
  try {
    let api = '/api/v1';
    if (group.length > 0) {
      const found = await get<{ preferredVersion: { groupVersion: string } }>(`/apis/${group.join('.')}`);
      api = `/apis/${found.preferredVersion.groupVersion}`;
    }
    const scope = names.length > 1 ? `/namespaces/${names[0]}` : '';
    await get(`${api}${scope}/${plural}/${names.at(-1)}`);
    return false;
  } catch (error) {
    // Without a majority, every further request would wait for its time limit.
    if ((statusOf(error)?.code ?? 503) > 500) throw error;
    return (error as Error).message.includes('unable to transform key');
  }
}
