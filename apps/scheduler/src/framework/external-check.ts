import type { ClusterView, NodeInfo, PodInfo, PodRejection, PreemptionCandidate } from '@wherry/scheduling';

/**
 * A plugin file (a plugin that a user has written) or an HTTP extender of a profile. It answers asynchronously, and the
 * cluster may change before the answer. The scheduler therefore sends it the nodes that the other plugins accept, and
 * then schedules the pod again with the results.
 *
 * If the promise of a method is rejected, the attempt to schedule the pod fails.
 */
export interface ExternalCheck {
  readonly name: string;
  isInterested(info: PodInfo): boolean;
  /** Returns the nodes that the pod cannot use, by name. */
  filter?(info: PodInfo, nodes: readonly NodeInfo[], signal: AbortSignal): Promise<ReadonlyMap<string, PodRejection>>;
  /** Returns weighted scores by node name. */
  score?(info: PodInfo, nodes: readonly NodeInfo[], signal: AbortSignal): Promise<ReadonlyMap<string, number>>;
  /** Returns the accepted candidates for a preemption, possibly with other victims. */
  preempt?(
    info: PodInfo,
    candidates: readonly PreemptionCandidate[],
    view: ClusterView,
    signal: AbortSignal,
  ): Promise<readonly PreemptionCandidate[]>;
  /** Binds the pod. Returns false if another plugin must do it. */
  bind?(info: PodInfo, nodeName: string, signal: AbortSignal): Promise<boolean>;
}
