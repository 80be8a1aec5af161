import type { ChooseFault } from './active-fault.ts';
import { stageOfFault, type Fault } from './fault.ts';

/** Number of request counters. Objects whose hashes collide share a counter. */
const counterCount = 4_096;

interface RandomOptions {
  readonly seed: number;
  readonly probability: number;
  readonly faults: readonly Fault[];
}

/**
 * Chooses faults by seed, verb, object, and the number of earlier requests with this verb for this object. The choice
 * therefore does not depend on the order in which requests for different objects arrive.
 */
export function chooseRandomFaults({ seed, probability, faults }: RandomOptions): ChooseFault {
  const counters = new Uint32Array(counterCount);
  return (stage, verb, subject) => {
    // Random faults end watches at an event. Ending them when they open would leave hardly any watch with events.
    if (stage === 'watch') return undefined;
    const possible = faults.filter((fault) => {
      const own = stageOfFault(fault);
      return (own === 'watch' ? 'event' : own) === stage && fault.verbs.some((one) => one === verb);
    });
    const hash = hash32(seed, `${stage} ${verb} ${subject}`);
    const count = (counters[hash % counterCount] ??= 0);
    counters[hash % counterCount] = count + 1;
    const randomValue = hash32(hash, String(count)) / 2 ** 32;
    return randomValue < probability ? possible[Math.floor((randomValue / probability) * possible.length)] : undefined;
  };
}

/** 32-bit FNV-1a hash with a final mixing step. */
function hash32(seed: number, text: string): number {
  let hash = seed ^ 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
