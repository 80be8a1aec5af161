import {
  CycleState,
  maxNodeScore,
  type ClusterView,
  type NodeInfo,
  type Plugin,
  type PodInfo,
  type PodRejection,
  type PostFilterResult,
  type SchedulingAttempt,
  type SchedulingDiagnosis,
} from '@wherry/scheduling';
import { FilterAttempt } from './attempt.ts';
import type { Profile } from './profile.ts';
import type { Stopwatch } from './stopwatch.ts';

export interface NoNodeFound {
  readonly diagnosis: SchedulingDiagnosis;
  readonly postFilter?: PostFilterResult | undefined;
}
export interface NodeFound {
  readonly node: string;
  /** All suitable nodes. `node` is one of them, selected by its score. */
  readonly feasible: readonly NodeInfo[];
  readonly evaluatedNodes: number;
}

export interface SchedulePodOptions {
  /**
   * Index of the first node to evaluate. It is different for each pod, because the search can end before all nodes are
   * evaluated.
   */
  readonly startIndex: number;
  /** A number in [0, 1) that selects one of the nodes with the highest score. */
  readonly random: number;
  /** Scores from plugin files and extenders, by node name. They are added to the scores of the built-in plugins. */
  readonly additionalScores?: ReadonlyMap<string, number> | undefined;
  readonly stopwatch?: Stopwatch | undefined;
}

/**
 * Returns the best node for a pod, or the reasons why no node is suitable. This function is pure. @throws {Error} for
 * an invalid score
 */
export function schedulePod(
  profile: Profile,
  view: ClusterView,
  info: PodInfo,
  options: SchedulePodOptions,
): NodeFound | NoNodeFound {
  const nodeCount = view.nodes.length;
  if (nodeCount === 0) return { diagnosis: { nodeCount, rejections: new Map(), plugins: new Set() } };
  const { stopwatch } = options;
  const cycle = new CycleState();
  const prepared = runPreFilter(profile, cycle, info, view, stopwatch);
  if ('diagnosis' in prepared)
    return runPostFilter(profile, new FilterAttempt(info, view, cycle, []), prepared, options);
  stopwatch?.lap('PreFilter', 'Success');
  const attempt = new FilterAttempt(info, view, cycle, prepared.filters);
  const nominated = nominatedNode(attempt, prepared);
  if (nominated !== undefined) {
    stopwatch?.lap('Filter', 'Success');
    return { node: nominated.name, feasible: [nominated], evaluatedNodes: 0 };
  }
  const enough = feasibleNodesToFind(nodeCount, profile.percentageOfNodesToScore);
  const { feasible, evaluated, rejections, rejectedBy } = runFilter(prepared, attempt, options.startIndex, enough);
  // As in upstream, Filter also succeeds if it rejects all nodes.
  stopwatch?.lap('Filter', 'Success');
  const [first] = feasible;
  if (first === undefined) {
    const plugins = new Set([...rejectedBy, ...prepared.narrowedBy]);
    const diagnosis = { nodeCount, rejections, absent: absentRejection(prepared), plugins };
    return runPostFilter(profile, attempt, { diagnosis }, options);
  }
  if (feasible.length === 1) return { node: first.name, feasible, evaluatedNodes: evaluated };
  const totals = feasible.map((node) => options.additionalScores?.get(node.name) ?? 0);
  runScore(profile, cycle, { info, view, feasible, totals, stopwatch });
  return { node: pickBest(feasible, totals, options.random), feasible, evaluatedNodes: evaluated };
}

interface Prepared {
  readonly filters: readonly Plugin[];
  readonly nodes: readonly NodeInfo[];
  /** Names of the plugins whose PreFilter has restricted the nodes. */
  readonly narrowedBy: readonly string[];
}

function runPreFilter(
  profile: Profile,
  cycle: CycleState,
  info: PodInfo,
  view: ClusterView,
  stopwatch: Stopwatch | undefined,
): Prepared | { diagnosis: SchedulingDiagnosis } {
  const skipped: Plugin[] = [];
  const narrowedBy: string[] = [];
  let names: ReadonlySet<string> | undefined;
  for (const plugin of profile.preFilter) {
    const answer = plugin.preFilter?.(cycle, info, view);
    if (answer === undefined) continue;
    if (answer === 'skip') {
      skipped.push(plugin);
      continue;
    }
    if ('rejection' in answer) {
      const diagnosis = {
        nodeCount: view.nodes.length,
        rejections: new Map(view.nodes.map((node) => [node.name, answer.rejection])),
        preFilterMessage: answer.rejection.reasons.join(', '),
        plugins: new Set([plugin.name]),
      };
      stopwatch?.lap('PreFilter', answer.rejection.unresolvable ? 'UnschedulableAndUnresolvable' : 'Unschedulable');
      return { diagnosis };
    }
    narrowedBy.push(plugin.name);
    names = names === undefined ? answer.nodeNames : names.intersection(answer.nodeNames);
  }
  const filters = profile.filter.filter((plugin) => !skipped.includes(plugin));
  if (names === undefined) return { filters, nodes: view.nodes, narrowedBy };
  const nodes = [...names].map((name) => view.node(name)).filter((node) => node?.node !== undefined) as NodeInfo[];
  return { filters, nodes, narrowedBy };
}

function absentRejection(prepared: Prepared): PodRejection | undefined {
  if (prepared.narrowedBy.length === 0) return undefined;
  const reason = `node(s) didn't satisfy plugin(s) [${prepared.narrowedBy.toSorted().join(' ')}]`;
  return { unresolvable: true, reasons: [reason] };
}

/**
 * Returns the nominated node of the pod if it is suitable. No other node is then evaluated, because a preemption has
 * made room there.
 */
function nominatedNode(attempt: SchedulingAttempt, { nodes }: Prepared): NodeInfo | undefined {
  const name = attempt.view.nominations.nodeOf(attempt.info.key);
  if (name === undefined) return undefined;
  const node = nodes.find((candidate) => candidate.name === name);
  return node !== undefined && attempt.reject(node) === undefined ? node : undefined;
}

function runFilter({ nodes }: Prepared, attempt: SchedulingAttempt, startIndex: number, enough: number) {
  const feasible: NodeInfo[] = [];
  const rejections = new Map<string, PodRejection>();
  const rejectedBy = new Set<string>();
  let evaluated = 0;
  for (; evaluated < nodes.length && feasible.length < enough; evaluated++) {
    const node = nodes[(startIndex + evaluated) % nodes.length] as NodeInfo;
    const rejected = attempt.reject(node);
    if (rejected === undefined) feasible.push(node);
    else {
      rejections.set(node.name, rejected.rejection);
      rejectedBy.add(rejected.plugin);
    }
  }
  return { feasible, evaluated, rejections, rejectedBy };
}

/** Runs the PostFilter plugins in order, until one of them returns a result. */
function runPostFilter(
  profile: Profile,
  attempt: SchedulingAttempt,
  { diagnosis }: { diagnosis: SchedulingDiagnosis },
  { random, stopwatch }: SchedulePodOptions,
): NoNodeFound {
  for (const plugin of profile.postFilter) {
    const postFilter = plugin.postFilter?.(attempt, diagnosis, random);
    if (postFilter === undefined) continue;
    stopwatch?.lap('PostFilter', 'best' in postFilter ? 'Success' : 'Unschedulable');
    return { diagnosis, postFilter };
  }
  return { diagnosis };
}

/**
 * Returns the number of suitable nodes after which the search ends. If percentageOfNodesToScore is 0, the percentage
 * falls from 50 to 5 as the cluster grows, as in upstream.
 */
export function feasibleNodesToFind(nodeCount: number, percentageOfNodesToScore: number): number {
  const atLeast = 100;
  if (nodeCount < atLeast) return nodeCount;
  const percentage = percentageOfNodesToScore || Math.max(5, 50 - Math.trunc(nodeCount / 125));
  return Math.max(atLeast, Math.trunc((nodeCount * percentage) / 100));
}

interface Scoring {
  readonly info: PodInfo;
  readonly view: ClusterView;
  readonly feasible: readonly NodeInfo[];
  /** The sum of all weighted scores of each node. */
  readonly totals: number[];
  readonly stopwatch: Stopwatch | undefined;
}

function runScore(profile: Profile, cycle: CycleState, { info, view, feasible, totals, stopwatch }: Scoring): void {
  const isSkipped = (plugin: Plugin): boolean =>
    profile.preScore.has(plugin) && plugin.preScore?.(cycle, info, feasible, view) === 'skip';
  const plugins = profile.score.filter(({ plugin }) => !isSkipped(plugin));
  stopwatch?.lap('PreScore', 'Success');
  for (const { plugin, weight } of plugins) {
    const scores = feasible.map((node) => plugin.score?.(cycle, info, node, view) ?? 0);
    plugin.normalizeScores?.(cycle, scores);
    for (let i = 0; i < totals.length; i++) {
      const score = scores[i] as number;
      if (!(score >= 0 && score <= maxNodeScore)) {
        stopwatch?.lap('Score', 'Error');
        throw new Error(invalidScoreMessage(plugin.name, score));
      }
      totals[i] = (totals[i] as number) + weight * score;
    }
  }
  stopwatch?.lap('Score', 'Success');
}

export function invalidScoreMessage(plugin: string, score: unknown): string {
  return `plugin "${plugin}" returns an invalid score ${String(score)}, it should in the range of [0, ${maxNodeScore}] after normalizing`;
}

function pickBest(nodes: readonly NodeInfo[], totals: readonly number[], random: number): string {
  const best = totals.reduce((a, b) => Math.max(a, b));
  const ties = nodes.filter((_node, i) => totals[i] === best);
  return (ties[Math.floor(random * ties.length)] as NodeInfo).name;
}
