import type { Node } from '@wherry/api';
import type { ReadyCounts } from './replicas.ts';

/** A node gets this annotation before its drain. All nodes of a run lose it when the last host is done. */
export const markAnnotation = 'wherry.io/reboot';
/** Long enough for a repair after a weekend, and shorter than the time until the next weekly run. */
const lifetimeMs = 3 * 24 * 3_600_000;

/** The facts with which another run can continue. */
export interface RebootMark {
  readonly version: 1;
  readonly startedAt: string;
  /** The entry in the file. A host that is down cannot report the name of its node. */
  readonly ssh: string;
  /** The boot before the reboot. The host has rebooted if it has another one. */
  readonly bootId: string;
  /** The workloads of the node, before the drain. */
  readonly ready: ReadyCounts;
}

/** A mark that cannot be read counts as none, so its host reboots again. */
export function markOf(node: Node | undefined): RebootMark | undefined {
  let mark: Partial<RebootMark> | null;
  try {
    mark = JSON.parse(node?.metadata.annotations?.[markAnnotation] ?? 'null') as typeof mark;
  } catch {
    return undefined;
  }
  const hasTexts = [mark?.startedAt, mark?.ssh, mark?.bootId].every((field) => typeof field === 'string');
  return mark?.version === 1 && hasTexts ? ({ ...mark, ready: { ...mark.ready } } as RebootMark) : undefined;
}

/** Whether a run may continue from a mark. The clocks of two machines of the owner can differ in both directions. */
export function isRecent({ startedAt }: RebootMark, nowMs: number): boolean {
  return Math.abs(nowMs - Date.parse(startedAt)) < lifetimeMs;
}
