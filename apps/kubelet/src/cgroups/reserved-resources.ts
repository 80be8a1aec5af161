import { quantityMilliValue, quantityValue, tryParseQuantity } from '@wherry/apimachinery';

/** Amounts of the resources that can be reserved for programs outside of pods. */
export interface NodeResources {
  readonly cpuMilli: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
  readonly pids: number;
}

export interface ReservationOptions {
  readonly systemReserved: Readonly<Record<string, string>>;
  readonly kubeReserved: Readonly<Record<string, string>>;
}

const fields = new Map<string, keyof NodeResources>([
  ['cpu', 'cpuMilli'],
  ['memory', 'memoryBytes'],
  ['ephemeral-storage', 'diskBytes'],
  ['pid', 'pids'],
]);

/**
 * Returns the sum of --system-reserved and --kube-reserved.
 * @throws {Error} for an invalid value, or if nothing of a resource in `capacity` would be left for pods
 */
export function parseReserved(options: ReservationOptions, capacity: Partial<NodeResources> = {}): NodeResources {
  const sum = { cpuMilli: 0, memoryBytes: 0, diskBytes: 0, pids: 0 };
  for (const [flag, list] of [
    ['systemReserved (--system-reserved)', options.systemReserved],
    ['kubeReserved (--kube-reserved)', options.kubeReserved],
  ] as const) {
    for (const [name, text] of Object.entries(list)) {
      const field = fields.get(name);
      if (field === undefined) {
        throw new Error(`${flag}: cannot reserve "${name}" resource; use ${[...fields.keys()].join(', ')}`);
      }
      const quantity = tryParseQuantity(text);
      if (typeof quantity === 'string')
        throw new Error(`${flag}: invalid quantity "${text}" for "${name}": ${quantity}`);
      const amount = name === 'cpu' ? quantityMilliValue(quantity) : quantityValue(quantity);
      if (amount < 0) throw new Error(`${flag}: resource quantity for "${name}" cannot be negative: ${text}`);
      sum[field] += amount;
      if (amount === 0 || sum[field] < (capacity[field] ?? Infinity)) continue;
      const unit = name === 'cpu' ? 'm' : '';
      const numbers = `a reservation of ${sum[field]}${unit}, but a capacity of ${capacity[field]}${unit}`;
      throw new Error(`${flag}: nothing is left for pods, because resource "${name}" has ${numbers}`);
    }
  }
  return sum;
}
