import type { ClusterEvent } from './cluster-event.ts';
import type { ClusterView } from '../state/cluster-state.ts';
import type { CycleState } from './cycle-state.ts';
import type { NodeInfo } from '../state/node-info.ts';
import type { PodInfo } from '../state/pod-info.ts';

export const maxNodeScore = 100;

/** The reasons why a pod cannot use a node (Filter) or any node (PreFilter). */
export interface PodRejection {
  /** Whether the node would still be unsuitable if other pods left it, so that a preemption does not help. */
  readonly unresolvable: boolean;
  readonly reasons: readonly string[];
}

export interface NodeRejection {
  readonly plugin: string;
  readonly rejection: PodRejection;
}

/** The reasons why no node is suitable for a pod. */
export interface SchedulingDiagnosis {
  readonly nodeCount: number;
  /** Rejections by node name. Nodes without an entry were rejected for the reason in `absent`. */
  readonly rejections: ReadonlyMap<string, PodRejection>;
  readonly absent?: PodRejection | undefined;
  /** Message of the PreFilter plugin that rejected all nodes at once, if there is one. */
  readonly preFilterMessage?: string | undefined;
  /** Names of the plugins that rejected nodes. Their queueing hints decide which events retry the pod. */
  readonly plugins: ReadonlySet<string>;
}

/**
 * An attempt to schedule a pod, after PreFilter. PostFilter plugins use it to test nodes after hypothetical evictions.
 */
export interface SchedulingAttempt {
  readonly info: PodInfo;
  readonly view: ClusterView;
  /**
   * Runs the Filter plugins on a node, with and without the pods that are nominated to it. Returns undefined if the
   * node is suitable.
   */
  reject(node: NodeInfo): NodeRejection | undefined;
  /**
   * Adds a pod to `node`, which must be a copy, and to the results of PreFilter. All nodes share these results, so call
   * `removePod` before you test another node.
   */
  addPod(other: PodInfo, node: NodeInfo): void;
  removePod(other: PodInfo, node: NodeInfo): void;
}

/** The result of PreFilter. If it is undefined, the Filter of the plugin runs for all nodes. */
export type PreFilterResult =
  /** The Filter of this plugin accepts every node for the pod and need not run. */
  | 'skip'
  | { readonly rejection: PodRejection }
  /** The pod can only use these nodes. */
  | { readonly nodeNames: ReadonlySet<string> };

/** A node that can run a pod after the victims of a preemption have left it. */
export interface PreemptionCandidate {
  readonly node: string;
  /** The pods that must leave the node. The most important one is first. */
  readonly victims: readonly PodInfo[];
  /** Number of victims whose eviction violates a PodDisruptionBudget. */
  readonly violations: number;
}

/** The result of PostFilter, which searches for a preemption. */
export type PostFilterResult =
  /** No preemption is possible. With `nominated: false`, the pod also loses its nominated node. */
  | { readonly message: string; readonly nominated?: false }
  /** The best candidate for a preemption, and all candidates that were found. */
  | { readonly best: PreemptionCandidate; readonly candidates: readonly PreemptionCandidate[] };

/** A pod in the scheduling queue. QueueSort compares two of them. */
export interface WaitingPod {
  readonly info: PodInfo;
  readonly queuedMs: number;
}

/**
 * A scheduler plugin. Its methods are upstream's extension points, in the order in which they run for a pod. A plugin
 * implements those that it needs. The methods up to `score` must be synchronous, and must not change their arguments
 * except `cycle`.
 */
export interface Plugin {
  readonly name: string;
  /** Whether Filter depends on results of PreFilter. The two can then only be disabled together. */
  readonly needsPreFilter?: true;
  /** Whether Score depends on results of PreScore. The two can then only be disabled together. */
  readonly needsPreScore?: true;

  /** Returns the reason why the pod may not enter the queue yet, or undefined if it may. */
  preEnqueue?(info: PodInfo): string | undefined;
  /**
   * The extension point QueueSort. Returns a negative number if `a` is scheduled first. A profile has exactly one
   * plugin with this method.
   */
  compare?(a: WaitingPod, b: WaitingPod): number;
  preFilter?(cycle: CycleState, info: PodInfo, view: ClusterView): PreFilterResult | undefined;
  filter?(cycle: CycleState, info: PodInfo, node: NodeInfo): PodRejection | undefined;
  /** Updates the results of PreFilter as if another pod was added to the node (1) or removed from it (-1). */
  countPod?(cycle: CycleState, info: PodInfo, other: PodInfo, node: NodeInfo, by: 1 | -1): void;
  /** Searches for a preemption if no node is suitable. `random`, a number in [0, 1), selects the first node to test. */
  postFilter?(attempt: SchedulingAttempt, diagnosis: SchedulingDiagnosis, random: number): PostFilterResult | undefined;
  /** Prepares Score. Returns `skip` if the Score of this plugin need not run for the pod. */
  preScore?(cycle: CycleState, info: PodInfo, nodes: readonly NodeInfo[], view: ClusterView): 'skip' | undefined;
  score?(cycle: CycleState, info: PodInfo, node: NodeInfo, view: ClusterView): number;
  /** Scales the scores of this plugin, in place, to the range from 0 to maxNodeScore. */
  normalizeScores?(cycle: CycleState, scores: number[]): void;

  reserve?(info: PodInfo, nodeName: string): void;
  unreserve?(info: PodInfo, nodeName: string): void;
  /** Delays the binding of the pod until the promise resolves. If it rejects, the pod is not bound. */
  permit?(info: PodInfo, nodeName: string, signal: AbortSignal): Promise<void>;
  /** Prepares the binding, for example binds volumes. Returns undefined if there is nothing to do. */
  preBind?(info: PodInfo, nodeName: string, signal: AbortSignal): Promise<void> | undefined;
  /** Binds the pod. Returns false if the next plugin must do it. */
  bind?(info: PodInfo, nodeName: string, signal: AbortSignal): Promise<boolean>;
  postBind?(info: PodInfo, nodeName: string): void;

  /** Whether `mayHelp` is called when another pod gets a node. Most plugins do not need these frequent events. */
  readonly followsPlacements?: true;
  /** Queueing hint: whether the event may make a pod schedulable that this plugin rejected. */
  mayHelp?(event: ClusterEvent, info: PodInfo): boolean;
}
