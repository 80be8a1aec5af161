import type { Pod } from '@wherry/api';
import { findingsAbout } from '../diagnose.ts';
import type { Finding, ObjectRef } from '../finding.ts';
import type { Snapshot } from '../snapshot.ts';

/** A change that was played on a copy of a cluster. */
export interface PlayedChange {
  readonly action: 'lose' | 'drain' | 'apply';
  readonly nodes: readonly string[];
  /** The real cluster, which a prevention changes. */
  readonly before: Snapshot;
  /** The copy after it has come to rest, and its findings. */
  readonly after: Snapshot;
  readonly findings: readonly Finding[];
  /** Without a majority of the store, nothing has happened in the copy. */
  readonly isApiAway: boolean;
}

/** A workload or Service that has lost pods in the copy. */
export interface Outage {
  /** The mirror pods of one static pod on several nodes have the kind `StaticPod`. */
  readonly object: ObjectRef;
  /** Whether it had no pod for some time. */
  readonly wasAway: boolean;
  readonly recovers: boolean;
  /** The pods that served before. */
  readonly pods: readonly Pod[];
  readonly preempted: readonly Pod[];
  /** The claims of its pods whose NFS server is on a lost node. */
  readonly lostSharedClaims: readonly { readonly name: string; readonly node: string }[];
}

export interface OutageExplanation {
  readonly reason: string;
  readonly cause: string;
  /** Comments and commands, one on each line. */
  readonly prevention?: string | undefined;
}

/** Returns a function that finds the cause of an outage, and the change that would prevent it. */
export function outageExplainer({ findings }: PlayedChange): (outage: Outage) => OutageExplanation | undefined {
  return ({ object }) => {
    const [finding] = findingsAbout(findings, object);
    return finding && { reason: finding.reason, cause: finding.cause };
  };
}
