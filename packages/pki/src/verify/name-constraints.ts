import { isIP } from 'node:net';
import { childrenOf, type Element, tags } from './elements.ts';
import { addressKey, bitsOf, domainKey, formatAddress, mailboxKey, type Name, nameTypes } from './names.ts';

interface Constraint extends Name {
  readonly key: string;
}

/** The lists are sorted for a binary search, because the server can choose both the names and the constraints. */
type ByType = ReadonlyMap<Name['type'], readonly Constraint[]>;

export interface NameConstraints {
  readonly permitted: ByType;
  readonly excluded: ByType;
  /** The excluded domains, by their type and parent. A wildcard below that parent would cover them. */
  readonly excludedByParent: ReadonlyMap<string, Constraint>;
  readonly hasUnknownType: boolean;
}

const part = 'NameConstraints extension';

/** @throws {Error} for constraints that Go does not parse */
export function parseNameConstraints(fields: readonly Element[]): NameConstraints {
  const unread = [...fields];
  const read = (tag: number): (Constraint | undefined)[] =>
    unread[0]?.tag === tag ? childrenOf(unread.shift(), part, tag).map(parseConstraint) : [];
  const permitted = read(tags.firstField);
  const excluded = read(tags.secondField);
  if (unread.length > 0) throw new Error(`invalid ${part}`);
  if (permitted.length + excluded.length === 0) throw new Error('empty name constraints extension');
  const domains = excluded.filter((one) => one !== undefined).filter(({ value }) => /^[^@.]*\.[^@]*$/.test(value));
  return {
    permitted: byType(permitted),
    excluded: byType(excluded),
    excludedByParent: new Map(domains.map((one) => [parentOf(one.type, one.key), one])),
    hasUnknownType: [...permitted, ...excluded].includes(undefined),
  };
}

/** Returns Go's message if the constraints forbid one of the names. */
export function constraintProblem(constraints: NameConstraints, names: readonly Name[]): string | undefined {
  for (const { type, value, key } of names) {
    if (key === undefined) {
      const shown = JSON.stringify(value);
      return type === 'URI'
        ? `URI ${shown} cannot be matched against constraints`
        : `cannot parse ${wordOf(type)} ${shown}`;
    }
    const permitted = constraints.permitted.get(type);
    if (permitted !== undefined && findContaining(permitted, key) === undefined)
      return `${type} ${JSON.stringify(value)} is not permitted by any constraint`;
    let excluded = findContaining(constraints.excluded.get(type) ?? [], key);
    const isWildcard = key.startsWith(' .*', key.lastIndexOf(' .'));
    if (isWildcard) excluded ??= constraints.excludedByParent.get(parentOf(type, key));
    if (excluded !== undefined)
      return `${type} ${JSON.stringify(value)} is excluded by constraint ${JSON.stringify(excluded.value)}`;
  }
  return undefined;
}

/** Returns undefined for a type that Go does not know. */
function parseConstraint(subtree: Element): Constraint | undefined {
  const [base] = childrenOf(subtree, part);
  if (base === undefined) throw new Error(`invalid ${part}`);
  const type = nameTypes[base.tag]?.type;
  if (type === undefined) return undefined;
  if (type === 'IP address') return parseRange(base.content);
  const value = base.content.toString('latin1');
  const key = keyOf(type, value);
  if (key === undefined) throw new Error(`failed to parse ${wordOf(type)} constraint ${JSON.stringify(value)}`);
  return { type, value, key };
}

function keyOf(type: Name['type'], constraint: string): string | undefined {
  if (type === 'email address' && constraint.includes('@')) return mailboxKey(constraint);
  if (type === 'URI' && isIP(constraint) !== 0) return undefined;
  if (!constraint.startsWith('.')) return domainKey(constraint);
  // A leading dot requires a further label.
  const parent = domainKey(constraint.slice(1));
  return parent ? `${parent}.` : undefined;
}

function parseRange(bytes: Buffer): Constraint {
  if (bytes.length !== 8 && bytes.length !== 32)
    throw new Error(`IP constraint contained value of length ${bytes.length}`);
  const address = bytes.subarray(0, bytes.length / 2);
  const mask = bytes.subarray(bytes.length / 2);
  const ones = /^(1*)0*$/.exec(bitsOf(mask))?.[1]?.length;
  if (ones === undefined) throw new Error(`IP constraint contained invalid mask ${mask.toString('hex')}`);
  return { type: 'IP address', value: `${formatAddress(address)}/${ones}`, key: addressKey(address, ones) };
}

/** Leaves out the constraints that others contain. So only the last one before a key can contain that key. */
function byType(constraints: readonly (Constraint | undefined)[]): ByType {
  const lists = new Map<Name['type'], Constraint[]>();
  const known = constraints.filter((one) => one !== undefined);
  for (const one of known.sort((a, b) => (a.key < b.key ? -1 : 1))) {
    const list = lists.get(one.type) ?? [];
    const previous = list.at(-1);
    if (previous === undefined || !one.key.startsWith(previous.key)) list.push(one);
    lists.set(one.type, list);
  }
  return lists;
}

function findContaining(sorted: readonly Constraint[], key: string): Constraint | undefined {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (sorted[middle]!.key <= key) low = middle + 1;
    else high = middle;
  }
  const before = sorted[low - 1];
  return before !== undefined && key.startsWith(before.key) ? before : undefined;
}

function parentOf(type: Name['type'], key: string): string {
  return `${type}${key.slice(0, key.lastIndexOf(' .'))}`;
}

/** Returns the name of a type in Go's messages about syntax. */
function wordOf(type: Name['type']): string {
  if (type === 'DNS name') return 'dnsName';
  return type === 'email address' ? 'rfc822Name' : type;
}
