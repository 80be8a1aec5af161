import { formatQuantity, quantityFromValue, quantityValue, tryParseQuantity } from '@wherry/apimachinery';
import { mustParseDuration } from '@wherry/basics';
import {
  isEvictionSignal,
  evictionSignals,
  type ResourceAmounts,
  type SignalAmounts,
  type EvictionSignal,
} from './signals.ts';

/** An amount of a resource, as a number or as a fraction of the capacity. */
export type ThresholdAmount = { readonly value: number } | { readonly fraction: number };

/** An eviction threshold: pods are evicted if less than `amount` of the resource is available. */
export interface EvictionThreshold {
  readonly signal: EvictionSignal;
  readonly amount: ThresholdAmount;
  /** Time for which the threshold must be met before pods are evicted. 0 for hard thresholds. */
  readonly graceMs: number;
  /** Amount above the threshold that must be available again before evictions end. */
  readonly minReclaim: ThresholdAmount;
}

type Settings = Readonly<Record<string, string>>;

export interface ThresholdOptions {
  readonly evictionHard: Settings;
  readonly evictionSoft: Settings;
  readonly evictionSoftGracePeriod: Settings;
  readonly evictionMinimumReclaim: Settings;
}

/** Upstream's default hard eviction thresholds. */
export const defaultHardThresholds: Settings = {
  'memory.available': '100Mi',
  'nodefs.available': '10%',
  'nodefs.inodesFree': '5%',
  'imagefs.available': '15%',
  'imagefs.inodesFree': '5%',
};

/**
 * Parses the flags for eviction thresholds.
 * @throws {Error} with upstream's message for an invalid value
 */
export function parseThresholds(options: ThresholdOptions): EvictionThreshold[] {
  const graces = new Map(entries(options.evictionSoftGracePeriod).map(([signal, text]) => [signal, graceMs(text)]));
  const reclaims = new Map(
    entries(options.evictionMinimumReclaim).map(([signal, text]) => [signal, amountOf(signal, text)]),
  );
  const thresholds = (settings: Settings, graceOf: (signal: EvictionSignal) => number): EvictionThreshold[] =>
    entries(settings).flatMap(([signal, text]) => {
      // As in upstream, these values disable a threshold.
      if (text === '0%' || text === '100%') return [];
      const amount = amountOf(signal, text);
      if ('value' in amount && amount.value === 0)
        throw new Error(`eviction threshold ${signal} must be positive: ${text}`);
      return { signal, amount, graceMs: graceOf(signal), minReclaim: reclaims.get(signal) ?? { value: 0 } };
    });
  const found = [
    ...thresholds(options.evictionHard, () => 0),
    ...thresholds(options.evictionSoft, (signal) => {
      const grace = graces.get(signal);
      if (grace !== undefined) return grace;
      throw new Error(`grace period must be specified for the soft eviction threshold ${signal}`);
    }),
  ];
  const order = Object.keys(evictionSignals);
  return found.sort((a, b) => order.indexOf(a.signal) - order.indexOf(b.signal));
}

/** Returns a function that computes the free bytes below which pods are evicted, from the size of the node's disk. */
export function diskThreshold(options: ThresholdOptions): (capacity: number) => number {
  const thresholds = parseThresholds(options).filter(({ signal }) => signal.endsWith('fs.available'));
  return (capacity) => Math.max(0, ...thresholds.map(({ amount }) => absoluteAmount(amount, { capacity })));
}

/** Converts an amount to a number of bytes, inodes or processes. */
export function absoluteAmount(amount: ThresholdAmount, { capacity }: Pick<ResourceAmounts, 'capacity'>): number {
  return 'value' in amount ? amount.value : Math.floor(amount.fraction * capacity);
}

/**
 * Reports whether less than the threshold is available.
 * @param withReclaim whether the minimum reclaim must be available in addition to the threshold
 */
export function isThresholdMet(
  threshold: EvictionThreshold,
  observations: SignalAmounts,
  withReclaim: boolean,
): boolean {
  const observation = observations[threshold.signal];
  if (observation === undefined) return false;
  const reclaim = withReclaim ? absoluteAmount(threshold.minReclaim, observation) : 0;
  return observation.available < absoluteAmount(threshold.amount, observation) + reclaim;
}

export function formatAmount(value: number): string {
  return formatQuantity(quantityFromValue(value, 'BinarySI'));
}

function entries(settings: Settings): [EvictionSignal, string][] {
  return Object.entries(settings).map(([signal, text]) => {
    if (!isEvictionSignal(signal)) throw new Error(`unsupported eviction signal ${signal}`);
    return [signal, text];
  });
}

function amountOf(signal: EvictionSignal, text: string): ThresholdAmount {
  const percent = /^(\d+(?:\.\d+)?)%$/.exec(text)?.[1];
  const quantity = percent === undefined ? tryParseQuantity(text) : undefined;
  const fraction = Number(percent ?? 0) / 100;
  if (typeof quantity === 'string') throw new Error(`invalid eviction threshold ${signal}: ${quantity}`);
  const value = quantity === undefined ? 0 : quantityValue(quantity);
  if (value < 0 || fraction > 1) throw new Error(`invalid eviction threshold ${signal}: ${text}`);
  return quantity === undefined ? { fraction } : { value };
}

function graceMs(text: string): number {
  const ms = mustParseDuration(text);
  if (ms < 0) throw new Error(`invalid eviction grace period specified: ${text}, must be a positive value`);
  return ms;
}
