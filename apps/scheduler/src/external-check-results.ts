import type { ClusterView, NodeInfo, Plugin, PodInfo, PodRejection } from '@wherry/scheduling';
import type { ExternalCheck } from './framework/external-check.ts';
import type { Profile } from './framework/profile.ts';
import type { NoNodeFound } from './framework/schedule-pod.ts';
import { selectPreemptionCandidate } from './plugins/preemption-victims.ts';

/**
 * The results of plugin files (plugins that users have written) and HTTP extenders for one pod: which nodes they
 * reject, and their scores.
 */
export class ExternalCheckResults {
  /**
   * A copy of the profile with additional Filter plugins, which reject the nodes that plugin files and extenders
   * rejected.
   */
  readonly profile: Profile;
  readonly scores = new Map<string, number>();
  readonly #checks: readonly ExternalCheck[];
  readonly #known = new Set<string>();
  readonly #rejections: ReadonlyMap<ExternalCheck, Map<string, PodRejection>>;

  constructor(profile: Profile, info: PodInfo) {
    this.#checks = profile.external.filter((check) => check.isInterested(info));
    this.#rejections = new Map(this.#checks.map((check) => [check, new Map<string, PodRejection>()]));
    const filters = [...this.#rejections].map(
      ([{ name }, rejections]): Plugin => ({ name, filter: (_cycle, _info, node) => rejections.get(node.name) }),
    );
    this.profile = { ...profile, filter: [...profile.filter, ...filters] };
  }

  /** Whether plugin files and extenders have already checked a node. */
  has(nodeName: string): boolean {
    return this.#known.has(nodeName);
  }

  /** Sends nodes to the plugin files and extenders. The built-in plugins must have accepted these nodes. */
  async ask(info: PodInfo, nodes: readonly NodeInfo[], signal: AbortSignal): Promise<void> {
    const isFirst = this.#known.size === 0;
    const unknown = nodes.filter(({ name }) => !this.#known.has(name));
    let accepted = unknown;
    for (const [check, rejections] of this.#rejections) {
      if (accepted.length === 0) break;
      for (const [name, rejection] of (await check.filter?.(info, accepted, signal)) ?? [])
        rejections.set(name, rejection);
      accepted = accepted.filter(({ name }) => !rejections.has(name));
    }
    for (const { name } of unknown) this.#known.add(name);
    // A single node needs no score.
    if (accepted.length === 0 || (isFirst && accepted.length === 1)) return;
    const scores = await Promise.all(this.#checks.flatMap((check) => check.score?.(info, accepted, signal) ?? []));
    for (const byNode of scores)
      for (const [name, score] of byNode) this.scores.set(name, (this.scores.get(name) ?? 0) + score);
  }

  /**
   * Sends the candidates of a preemption to the plugin files and extenders. Returns the best of those that they accept.
   */
  async confirmPreemption(
    info: PodInfo,
    view: ClusterView,
    found: NoNodeFound,
    signal: AbortSignal,
  ): Promise<NoNodeFound> {
    const { postFilter } = found;
    if (postFilter === undefined || !('best' in postFilter)) return found;
    let { candidates } = postFilter;
    for (const check of this.#checks) {
      if (candidates.length > 0) candidates = (await check.preempt?.(info, candidates, view, signal)) ?? candidates;
    }
    const best = selectPreemptionCandidate(candidates);
    if (best !== undefined) return { ...found, postFilter: { best, candidates } };
    const names = this.#checks.map(({ name }) => name).join(', ');
    return { ...found, postFilter: { message: `preemption: no node is accepted by ${names}.`, nominated: false } };
  }
}
