import type { CycleState } from '../framework/cycle-state.ts';
import type { NodeInfo } from '../state/node-info.ts';
import { maxNodeScore } from '../framework/plugin.ts';
import type { PodInfo } from '../state/pod-info.ts';
import { resourceUseWithPod, type WeightedResource } from './resource-score.ts';

/** The strategy with which NodeResourcesFit scores nodes (field scoringStrategy of its arguments). */
export interface ScoringStrategy {
  readonly type: 'LeastAllocated' | 'MostAllocated' | 'RequestedToCapacityRatio';
  readonly resources: readonly WeightedResource[];
  /** Points of the scoring function for RequestedToCapacityRatio, sorted by utilization. */
  readonly shape: readonly ShapePoint[];
}
/**
 * A point of the scoring function: the score, from 0 to 10, of a node on which this percentage of a resource is
 * requested.
 */
export interface ShapePoint {
  readonly utilization: number;
  readonly score: number;
}

/** The maximum score of a ShapePoint. */
const maxShapeScore = 10;

/** A function that scores a node, for the extension point Score. */
export type ScoreNode = (cycle: CycleState, info: PodInfo, node: NodeInfo) => number;

export function createNodeScorer(strategy: ScoringStrategy): ScoreNode {
  const { type, resources, shape } = strategy;
  if (type === 'LeastAllocated' && isCpuAndMemory(resources)) return leastAllocatedCpuAndMemory;
  if (type === 'RequestedToCapacityRatio') {
    const scoreOf = (requested: number, allocatable: number): number => scoreByShape(shape, requested, allocatable);
    // Like upstream, resources with the score 0 do not count, and the result is rounded.
    return weightedMean(resources, scoreOf, (score) => score > 0, Math.round);
  }
  return weightedMean(resources, type === 'MostAllocated' ? mostAllocated : leastAllocated, () => true, Math.trunc);
}

/** Returns the score for the requested part of a capacity, from 0 to maxNodeScore. */
export function scoreByShape(shape: readonly ShapePoint[], requested: number, capacity: number): number {
  return interpolate(shape, requested >= capacity ? 100 : Math.trunc((requested * 100) / capacity));
}

function isCpuAndMemory(resources: readonly WeightedResource[]): boolean {
  const names = new Set(resources.map(({ name }) => name));
  return resources.length === 2 && names.has('cpu') && names.has('memory') && resources.every((r) => r.weight === 1);
}

/** Scores nodes with the default strategy. It has no loops, because it runs for every pod and node. */
function leastAllocatedCpuAndMemory(_cycle: CycleState, { nonZero }: PodInfo, node: NodeInfo): number {
  const { allocatable } = node;
  const cpu = leastAllocated(node.nonZero.cpuMilli + nonZero.cpuMilli, allocatable.cpuMilli);
  const memory = leastAllocated(node.nonZero.memoryBytes + nonZero.memoryBytes, allocatable.memoryBytes);
  const weights = Number(allocatable.cpuMilli > 0) + Number(allocatable.memoryBytes > 0);
  return weights === 0 ? 0 : Math.trunc((cpu + memory) / weights);
}

function weightedMean(
  resources: readonly WeightedResource[],
  scoreOf: (requested: number, allocatable: number) => number,
  counts: (score: number) => boolean,
  round: (mean: number) => number,
): ScoreNode {
  return (_cycle, info, node) => {
    let sum = 0;
    let weights = 0;
    for (const { name, weight } of resources) {
      const { requested, allocatable } = resourceUseWithPod(name, node, info, node.nonZero, info.nonZero);
      if (allocatable === 0) continue;
      const score = scoreOf(requested, allocatable);
      if (!counts(score)) continue;
      sum += score * weight;
      weights += weight;
    }
    return weights === 0 ? 0 : round(sum / weights);
  };
}

function leastAllocated(requested: number, allocatable: number): number {
  if (allocatable === 0 || requested > allocatable) return 0;
  return Math.trunc(((allocatable - requested) * maxNodeScore) / allocatable);
}

function mostAllocated(requested: number, allocatable: number): number {
  return Math.trunc((Math.min(requested, allocatable) * maxNodeScore) / allocatable);
}

/** Returns the score for a utilization, interpolated between two points of the shape, from 0 to maxNodeScore. */
function interpolate(shape: readonly ShapePoint[], utilization: number): number {
  const scale = maxNodeScore / maxShapeScore;
  const next = shape.findIndex((point) => utilization <= point.utilization);
  const to = shape.at(next);
  const from = next > 0 ? shape[next - 1] : undefined;
  if (to === undefined) return 0;
  if (from === undefined) return to.score * scale;
  const rise = (to.score - from.score) * scale * (utilization - from.utilization);
  return from.score * scale + Math.trunc(rise / (to.utilization - from.utilization));
}
