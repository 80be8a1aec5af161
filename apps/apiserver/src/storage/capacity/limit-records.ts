import type { Storage } from '@wherry/store';
import type { StoreSize } from './limits.ts';

/**
 * The prefix of one record for each member of the store, by name. The records have no lease, because a member that is
 * down must be able to load everything that the others accept in the meantime.
 */
const prefix = '/wherry/limits/';

/** The limits of one member. Later versions may add fields, and must keep the meaning of these. */
export interface LimitRecord {
  readonly version: 1;
  readonly limits: StoreSize;
  /** The size of the store at its upgrade, as long as it is too large for the limits that follow from the memory. */
  readonly inherited?: StoreSize | undefined;
}

/** Returns the records by the names of their members. A record that is not valid counts as missing. */
export async function readLimitRecords(storage: Storage): Promise<Map<string, LimitRecord>> {
  const { items } = await storage.list(prefix, { consistency: 'serializable' });
  const records = new Map<string, LimitRecord>();
  for (const { key, value } of items) {
    const record = parseRecord(Buffer.from(value).toString());
    if (record !== undefined) records.set(key.slice(prefix.length), record);
  }
  return records;
}

export async function writeLimitRecord(storage: Storage, name: string, record: LimitRecord): Promise<void> {
  const value = Buffer.from(JSON.stringify(record));
  await storage.txn({ compares: [], success: [{ type: 'put', key: prefix + name, value }], ignoreQuota: true });
}

function parseRecord(text: string): LimitRecord | undefined {
  let record: Partial<LimitRecord> | null;
  try {
    record = JSON.parse(text) as typeof record;
  } catch {
    // Clients of the etcd v3 API can write any bytes. The member replaces them at its next update.
    return undefined;
  }
  if (!isSize(record?.limits)) return undefined;
  return { version: 1, limits: record.limits, inherited: isSize(record.inherited) ? record.inherited : undefined };
}

function isSize(size: StoreSize | undefined): size is StoreSize {
  return [size?.diskBytes, size?.memoryBytes].every((bytes) => typeof bytes === 'number' && bytes >= 0);
}
