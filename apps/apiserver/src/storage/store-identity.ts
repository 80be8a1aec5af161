import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { StoreIdentity } from '@wherry/apimachinery';
import { hostOfUrl, writeFileAtomically } from '@wherry/basics';
import type { Logger } from '@wherry/daemon';
import type { Store } from '@wherry/store';

interface StartRecord {
  readonly version: 1;
  readonly memberId: number;
  readonly atMs: number;
}

/** Records the first start of a member in its data directory. Returns a function that describes the store to clients. */
export async function openStoreIdentity(
  member: Store,
  dataDir: string,
  log: Pick<Logger, 'warn'>,
): Promise<() => StoreIdentity> {
  const startMs = await findFirstStart(join(dataDir, 'member-since.json'), member.status().memberId, log);
  return () => {
    const { clusterId, memberId, leader } = member.status();
    const members = member.members();
    return {
      id: clusterId.toString(16),
      hasLeader: leader !== 0,
      address: addressOf(members.find(({ id }) => id === memberId)?.peerUrls),
      members: members.map(({ name, peerUrls }) => ({ name, address: addressOf(peerUrls) })),
      ageMs: Math.max(0, Date.now() - startMs),
    };
  };
}

async function findFirstStart(path: string, memberId: number, log: Pick<Logger, 'warn'>): Promise<number> {
  try {
    const found = JSON.parse(await readFile(path, 'utf8')) as StartRecord;
    if (found.version !== 1 || !Number.isFinite(found.atMs)) throw new Error('unknown format');
    if (found.memberId === memberId) return found.atMs;
  } catch (err) {
    if ((err as NodeJS.ErrnoException).code !== 'ENOENT') log.warn({ path, err }, 'damaged file will be replaced');
  }
  const record: StartRecord = { version: 1, memberId, atMs: Date.now() };
  // An apiserver must start on a full disk too.
  await writeFileAtomically(path, `${JSON.stringify(record)}\n`).catch((err: unknown) =>
    log.warn({ path, err }, 'first start not recorded'),
  );
  return record.atMs;
}

function addressOf([peerUrl]: readonly string[] = []): string {
  return peerUrl === undefined ? '' : hostOfUrl(new URL(peerUrl));
}
