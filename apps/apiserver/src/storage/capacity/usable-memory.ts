import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { Logger } from '@wherry/daemon';

const mib = 1024 * 1024;
/** The smallest value of --max-memory-mib. */
export const minMemoryMib = 128;

export interface MemoryFacts {
  /** The value of --max-memory-mib in bytes; 0 if it is not set. */
  readonly requestedBytes: number;
  readonly heapBytes: number;
  /** The memory of the host, or the limit of the cgroup if that is less. */
  readonly hostBytes: number;
}

/**
 * Returns the memory that the apiserver may use. By default it leaves half of the host's memory to the other daemons,
 * and always a quarter, because the process also needs memory outside its heap.
 */
export function usableMemory({ requestedBytes, heapBytes, hostBytes }: MemoryFacts): number {
  const wanted = requestedBytes === 0 ? hostBytes / 2 : Math.min(requestedBytes, hostBytes * 0.75);
  return Math.max(minMemoryMib * mib, Math.floor(Math.min(wanted, heapBytes)));
}

/** Returns the memory that this process may use, in bytes. Logs a warning if it is less than requested. */
export function detectUsableMemory(requestedMib: number, log: Logger): number {
  const facts = {
    requestedBytes: requestedMib * mib,
    heapBytes: oldSpaceBytes(),
    hostBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
  };
  const memoryBytes = usableMemory(facts);
  if (memoryBytes < facts.requestedBytes)
    log.warn({ ...facts, memoryBytes }, 'the host or --max-old-space-size of node allows less than --max-memory-mib');
  return memoryBytes;
}

/** Returns the limit of V8's old space. The limit that V8 reports includes the young space, which can be 192 MiB. */
function oldSpaceBytes(): number {
  const options = `${process.env['NODE_OPTIONS'] ?? ''} ${process.execArgv.join(' ')}`;
  const given = [...options.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return Math.min(Number(given ?? 0) * mib || Infinity, getHeapStatistics().heap_size_limit);
}
