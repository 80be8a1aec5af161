import { flushCompileCache } from 'node:module';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/**
 * Interval at which a daemon checks whether it can free memory. It is long enough for the daemon to load all its
 * modules before the first check.
 */
const checkMs = 10_000;
/** A daemon is idle if its main thread was busy for at most this share of the time since the last check. */
const maxBusy = 0.1;
/** Memory is freed again when the old objects have grown by this factor since the last time. */
const minGrowth = 1.2;
/** It is also freed after this time. The garbage of an idle daemon would otherwise pile up for half an hour or more. */
const maxIntervalMs = 600_000;
/** The space for young objects is larger than this only after a load. */
const maxIdleYoungBytes = 12 * 2 ** 20;
/** After a load, memory is freed a second time, when the caches have dropped the objects of that load. */
const afterLoadMs = 160_000;
/** A thorough collection of a larger heap would block the daemon for more than about 200 ms. */
const maxThoroughBytes = 128 * 2 ** 20;
/** An ordinary collection needs a quarter of that time. Larger heaps are left to V8. */
const maxHeapBytes = 300 * 2 ** 20;
/** Above this size, a heap gets V8's options for a large one. */
const minLargeHeapBytes = 100 * 2 ** 20;
const largeHeapFlags = [
  // By default, a heap may grow by up to 300 % between two collections.
  '--heap-growing-percent=40',
  // By default, V8 also marks the whole heap after each 64 MiB of buffers, which takes seconds with 150,000 pods.
  '--external-memory-accounted-in-global-limit',
];

/**
 * Frees unused memory when the daemon is idle, for example after its start. This needs Node's option --expose-gc.
 * Without the option, Node may keep unused memory for a long time.
 */
export function freeMemoryWhenIdle(readHeapBytes = oldObjectBytes, readYoungBytes = youngSpaceBytes): void {
  setTimeout(flushCompileCache, checkMs).unref();
  if (globalThis.gc === undefined) return;
  let freedHeapBytes = 0;
  let dueInMs = 0;
  let hasFlags = false;
  let before = performance.eventLoopUtilization();
  setInterval(() => {
    const now = performance.eventLoopUtilization();
    const { utilization: busy } = performance.eventLoopUtilization(now, before);
    before = now;
    const heapBytes = readHeapBytes();
    if (heapBytes > minLargeHeapBytes && !hasFlags) {
      // NODE_OPTIONS does not accept them. Setting them before all modules are loaded would void their compile cache.
      for (const flag of largeHeapFlags) setFlagsFromString(flag);
      hasFlags = true;
    }
    const isThorough = heapBytes <= maxThoroughBytes;
    const hasGrown = heapBytes >= freedHeapBytes * minGrowth || (isThorough && readYoungBytes() > maxIdleYoungBytes);
    dueInMs -= checkMs;
    const isDue = hasGrown || dueInMs <= 0;
    if (busy > maxBusy || heapBytes > maxHeapBytes || !isDue) return;
    dueInMs = hasGrown ? afterLoadMs : maxIntervalMs;
    if (isThorough) collectWithRareCode();
    else globalThis.gc!();
    freedHeapBytes = readHeapBytes();
    // Only a thorough collection returns all free pages. It follows if the heap was large because of garbage.
    if (!isThorough && freedHeapBytes <= maxThoroughBytes) freedHeapBytes = 0;
  }, checkMs).unref();
}

/**
 * Also frees the bytecode of functions that have run only a few times, such as those of the start. By default, V8 waits
 * for six full collections, which an idle daemon may never have.
 */
function collectWithRareCode(): void {
  setFlagsFromString('--bytecode-old-age=1');
  globalThis.gc!({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  // The compile cache is valid only with the default.
  setFlagsFromString('--bytecode-old-age=6');
}

/** A small heap may grow by only a few MiB before V8 marks it, and each chunk is copied several times. */
const maxRelayedBytes = 2 * 2 ** 20;
let relayedBytes = 0;

/**
 * Counts a chunk of a long stream, and frees the earlier ones with a cheap collection of young objects. V8 would let
 * them pile up until it marks the whole heap, again and again.
 */
export function freeRelayedChunks({ length }: Uint8Array): void {
  relayedBytes += length;
  if (relayedBytes < maxRelayedBytes) return;
  relayedBytes = 0;
  globalThis.gc?.({ type: 'minor' });
}

/** Returns the size of the old objects, on which the time of a collection depends. */
function oldObjectBytes(): number {
  const spaces = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith('new_'));
  return spaces.reduce((sum, space) => sum + space.space_used_size, 0);
}

function youngSpaceBytes(): number {
  const spaces = getHeapSpaceStatistics().filter((space) => space.space_name.startsWith('new_'));
  return spaces.reduce((sum, space) => sum + space.space_size, 0);
}
