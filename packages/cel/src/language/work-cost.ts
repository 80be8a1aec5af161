import { isMapValue, itemIdentityOf, mapEntries, Optional } from './values.ts';

/*
 * Upstream's costs ignore some work. Go joins two lists without copying them, and a comparison costs the same for a list
 * of numbers and a list of large objects. A list can also contain one part many times, so that a few cheap calls create
 * a value that takes hours to read. The costs in this file cover that work. Each call has some of it free, so that
 * ordinary expressions cost exactly as much as in upstream.
 */

/** Reading values is faster than creating them, and needs no memory. */
const readValuesPerCost = 10;
const charactersPerValue = 10;
/** The work of one call that is free, in cost units. */
const freeCost = 1_000;
/** No call may read more values, because it cannot pause. The largest objects have fewer. */
const maxReadValues = 2_000_000;
/** Writing a value as text, to find it in a set or to print it, takes as long as reading this many. */
const textFactor = 4;

/** Returns the cost of the work in a call that upstream does not charge. It is Infinity if the call must not run. */
export function uncountedCost(name: string, args: readonly unknown[]): number {
  return Math.max(0, Math.floor(workOf(name, args)) - freeCost);
}

function workOf(name: string, args: readonly unknown[]): number {
  const [first, second, third] = args;
  switch (name) {
    case '_+_':
      if (!Array.isArray(first) || !Array.isArray(second)) return 0;
      return first.length + second.length + (itemIdentityOf(first) ? readCost(args, textFactor) : 0);
    case '_==_':
    case '_!=_':
      return isContainer(first) && isContainer(second) ? readCost(first) : 0;
    case '@in':
      return Array.isArray(second) ? searchCost(first, second) : 0;
    case 'indexOf':
    case 'lastIndexOf':
      return typeof first === 'string' ? textSearchCost(first, second as string) : readCost(first);
    case 'isSorted':
    case 'sum':
    case 'max':
    case 'min':
    case 'join':
      return readCost(first);
    case 'flatten':
      return readCost(first) * readValuesPerCost;
    case 'sets.contains':
    case 'sets.intersects':
    case 'sets.equivalent':
    case 'distinct':
    case 'format':
    case 'sort':
    case '@sortByAssociatedKeys':
      return readCost(args, textFactor);
    case 'replace':
      return replacedLength(first as string, second as string, third as string, args[3]) / charactersPerValue;
    case 'optional.unwrap':
    case 'unwrapOpt':
      return (first as unknown[]).length;
    case 'cel.@mapInsert':
      return args.length === 2 && isMapValue(second) ? mapEntries(second).length : 0;
    default:
      return 0;
  }
}

function isContainer(value: unknown): boolean {
  return typeof value === 'object' && value !== null;
}

function readCost(value: unknown, factor = 1): number {
  return (countValues(value, maxReadValues / factor) * factor) / readValuesPerCost;
}

/** A comparison reads no more of an item than the item has, and no more than the wanted value has. */
function searchCost(wanted: unknown, list: readonly unknown[]): number {
  return isContainer(wanted) ? readCost(list) : list.length / readValuesPerCost;
}

/** A search for a part of a text can compare all of the part at each position. */
function textSearchCost(text: string, part: string): number {
  return (Math.max(0, text.length - part.length) * part.length) / 200;
}

/** Returns the length of the replacements in the result of `replace()`. */
function replacedLength(text: string, from: string, to: string, limit: unknown): number {
  const maxCount = typeof limit === 'bigint' && limit >= 0n ? Number(limit) : Infinity;
  if (from === '') return Math.min(maxCount, text.length) * to.length;
  let count = 0;
  for (let at = text.indexOf(from); at >= 0 && count < maxCount; at = text.indexOf(from, at + from.length)) count++;
  return count * to.length;
}

/**
 * Counts the values in a value, each as often as it occurs. A text counts by its length. Returns Infinity as soon as
 * there are more than `limit`.
 */
export function countValues(root: unknown, limit: number): number {
  let count = 0;
  const pending = [root];
  const add = (value: unknown): void => {
    count++;
    if (typeof value === 'string' || value instanceof Uint8Array) count += value.length / charactersPerValue;
    else if (isContainer(value)) pending.push(value);
  };
  add(pending.pop());
  while (pending.length > 0 && count <= limit) {
    const value = pending.pop() as object;
    if (Array.isArray(value)) for (const item of value) add(item);
    else if (value instanceof Optional) add(value.hasValue() ? value.value() : null);
    else if (value instanceof Map) for (const entry of value) entry.forEach(add);
    else {
      for (const key in value) {
        count += fieldValues + key.length / charactersPerValue;
        add(value[key as keyof object]);
      }
    }
  }
  return count > limit ? Infinity : count;
}

/** Reading a field of a large map takes as long as reading this many items of a list. */
const fieldValues = 2;
