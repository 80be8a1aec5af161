import type { Lease, LeaseSpec } from '@wherry/api';
import type { RestClient } from '../rest/rest-client.ts';

/**
 * A place that only one process of a cluster can have at a time. A leader in a slot writes a long Lease while it has no
 * rival, and so renews it rarely. Failovers do not wait for that Lease:
 *
 * - A rival marks the Lease. The leader sees the mark in its watch, and writes short Leases from then on.
 * - The next process in the slot waits only as for a short Lease, because its predecessor has ended.
 */
export interface Slot {
  readonly name: string;
  /** Whether no rival is expected. Upstream's daemons and older versions do not mark the Lease. */
  isAlone(): boolean;
}

export interface LeaseTimes {
  readonly durationMs: number;
  /** The time after a successful write at which the work of the leader ends. */
  readonly renewDeadlineMs: number;
  /** The time after a successful write at which the next one starts. */
  readonly renewPeriodMs: number;
}

/** A renewal has eight seconds, for a slow disk or a failover of the store. */
export const shortTimes: LeaseTimes = { durationMs: 15_000, renewDeadlineMs: 13_000, renewPeriodMs: 5_000 };
export const longTimes: LeaseTimes = { durationMs: 60_000, renewDeadlineMs: 55_000, renewPeriodMs: 45_000 };

// Both values name the holder, because other programs keep the annotations when they take the Lease.
const slotAnnotation = 'wherry.io/slot';
const rivalAnnotation = 'wherry.io/rival-of';
const hostSeparator = ' beside ';

interface SlotFlags {
  readonly localApiserver: string | undefined;
  readonly bindAddress: string;
  readonly securePort: number;
}

/**
 * Returns the slot of a daemon: its port, and the URL of the local apiserver, which identifies the host. The daemon must
 * listen on the port during the whole election.
 */
export function slotOfDaemon(client: RestClient, flags: SlotFlags): Slot | undefined {
  const areLocal = (servers: readonly string[]): boolean => servers.every((server) => server === flags.localApiserver);
  if (flags.securePort === 0 || !areLocal(client.config.servers)) return undefined;
  const name = `${flags.bindAddress}:${flags.securePort}${hostSeparator}${flags.localApiserver}`;
  return { name, isAlone: () => areLocal(client.servers) };
}

/** The URLs of the local apiserver. Without `from`, the slots of all hosts move. */
export interface SlotMove {
  readonly from?: string;
  readonly to: string;
}

/** Returns a long Lease with its slot at another address, or undefined if it needs no change. */
export function withMovedSlot(lease: Lease, { from, to }: SlotMove): Lease | undefined {
  const [holderAndPort, apiserver] = lease.metadata.annotations?.[slotAnnotation]?.split(hostSeparator) ?? [];
  if (!isLong(lease) || apiserver === to || (from !== undefined && apiserver !== from)) return undefined;
  return withAnnotation(lease, slotAnnotation, `${holderAndPort}${hostSeparator}${to}`);
}

/** Returns the Lease with the slot of its holder. A short Lease has none. */
export function withSlot(lease: Lease, slot: Slot | undefined): Lease {
  return withAnnotation(lease, slotAnnotation, slot && slotValue(lease, slot));
}

export function withRivalMark(lease: Lease): Lease {
  return withAnnotation(lease, rivalAnnotation, lease.spec.holderIdentity);
}

export function hasRivalMark({ metadata, spec }: Lease): boolean {
  return metadata.annotations?.[rivalAnnotation] === spec.holderIdentity;
}

export function isLong({ metadata, spec }: Lease): boolean {
  return metadata.annotations?.[slotAnnotation]?.startsWith(`${spec.holderIdentity} at `) === true;
}

export function needsRivalMark(lease: Lease | undefined): boolean {
  return lease !== undefined && isLong(lease) && !hasRivalMark(lease);
}

/** Returns the spec with the duration that a candidate in `slot` has to wait. */
export function specForSlot(lease: Lease, slot: Slot | undefined): LeaseSpec {
  if (slot === undefined || lease.metadata.annotations?.[slotAnnotation] !== slotValue(lease, slot)) return lease.spec;
  return { ...lease.spec, leaseDurationSeconds: shortTimes.durationMs / 1000 };
}

function slotValue({ spec }: Lease, slot: Slot): string {
  return `${spec.holderIdentity} at ${slot.name}`;
}

function withAnnotation(lease: Lease, name: string, value: string | undefined): Lease {
  const { [name]: old, ...annotations } = lease.metadata.annotations ?? {};
  if (old === value) return lease;
  if (value !== undefined) annotations[name] = value;
  return { ...lease, metadata: { ...lease.metadata, annotations } };
}
