import { setImmediate } from 'node:timers/promises';
import { ipAddresses, services, type Service } from '@wherry/api';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Entry } from '../cache/entry.ts';
import { findServed } from '../registry/registry.ts';
import { ipAddressFor } from '../registry/services/cluster-ips.ts';
import { addressesOf } from '../registry/services/ip-families.ts';
import { createIfMissing } from './create-if-missing.ts';

/** Number of Services that are processed in one iteration of the event loop. */
const batch = 100;
/** The cluster IPs of each Service, so that a check need not parse all Services again. */
const knownAddresses = new WeakMap<Entry, readonly string[]>();

/** Creates the missing IPAddress objects for the cluster IPs of existing Services. */
export async function createMissingIpAddresses(registry: ServerRegistry, now: Date): Promise<void> {
  const cache = findServed(registry, services.group, services.version, services.plural)?.cache;
  const existing = findServed(registry, ipAddresses.group, ipAddresses.version, ipAddresses.plural)?.cache;
  const repair = async (entry: Entry): Promise<void> => {
    if (knownAddresses.get(entry)?.every((ip) => existing?.get(ip) !== undefined)) return;
    const service = entry.object as Service;
    const addresses = addressesOf(service.spec);
    knownAddresses.set(entry, addresses);
    for (const ip of addresses) await createIfMissing(registry, ipAddresses, ipAddressFor(ip, service), now);
  };
  const entries = cache?.list() ?? [];
  for (let at = 0; at < entries.length; at += batch) {
    await Promise.all(entries.slice(at, at + batch).map(repair));
    await setImmediate();
  }
}
