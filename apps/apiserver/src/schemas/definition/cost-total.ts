import { fieldForbidden, type FieldError } from '@wherry/apimachinery';

/** Maximum estimated cost of one rule, for all the values in an object that it applies to. */
export const maxRuleCost = 10_000_000;
/** Maximum estimated cost of all rules of a schema. */
const maxSchemaCost = 100_000_000;
const maxShown = 4;

/** The sum of the estimated costs of the rules of a schema. */
export class CostTotal {
  #sum = 0;
  /** The most expensive rules. If the total cost is too high, there is an error for each of them. */
  #largest: { readonly field: string; readonly cost: number }[] = [];

  add(field: string, cost: number): void {
    this.#sum += cost;
    if (cost < maxSchemaCost / 100) return;
    this.#largest = [...this.#largest, { field, cost }].toSorted((a, b) => b.cost - a.cost).slice(0, maxShown);
  }

  errors(path: string): FieldError[] {
    if (this.#sum <= maxSchemaCost) return [];
    const detail = 'contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema';
    const name = 'x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema';
    return [
      ...this.#largest.map(({ field }) => fieldForbidden(field, detail)),
      fieldForbidden(path, costLimitMessage(name, this.#sum, maxSchemaCost)),
    ];
  }
}

/** Returns upstream's message for a cost that is too large. */
export function costLimitMessage(name: string, cost: number, limit = maxRuleCost): string {
  const factor = cost / limit;
  const digits = factor < 1.5 ? 6 : 1;
  const shown = factor > 100 ? 'more than 100x' : `${factor.toFixed(digits)}x`;
  const advice =
    'try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared';
  return `${name} exceeds budget by factor of ${shown} (${advice})`;
}
