import { compareText, getOwn } from './json.ts';
import { isIntegerText, parseLabelRequirements, type LabelRequirement } from './label-selector-parser.ts';
import type { LabelSelector, LabelSelectorRequirement } from './meta.ts';
import { badRequest } from './status.ts';

export type Labels = Readonly<Record<string, string>>;

/**
 * Parses the query parameter labelSelector, such as `a=b,c in (d,e),!f`.
 * @throws StatusError 400 with upstream's message
 */
export function parseLabelSelector(text: string): LabelRequirement[] {
  const parsed = parseLabelRequirements(text);
  if (typeof parsed === 'string') throw badRequest(parsed);
  return parsed;
}

export function matchesLabelRequirements(
  requirements: readonly LabelRequirement[],
  labels: Labels | undefined,
): boolean {
  for (const requirement of requirements) if (!matchesRequirement(requirement, labels)) return false;
  return true;
}

function matchesRequirement(requirement: LabelRequirement, labels: Labels | undefined): boolean {
  const value = getOwn(labels, requirement.key);
  switch (requirement.op) {
    case 'in':
    case '=':
    case '==':
      return value !== undefined && contains(requirement.values, value);
    case 'notin':
    case '!=':
      return value === undefined || !contains(requirement.values, value);
    case 'exists':
      return value !== undefined;
    case '!':
      return value === undefined;
    case 'gt':
    case 'lt':
      return matchesIntegerComparison(value, requirement);
  }
}

/** The long lists of values as sets. A selector is matched with many objects. */
const valueSets = new WeakMap<readonly string[], ReadonlySet<string>>();

function contains(values: readonly string[], value: string): boolean {
  if (values.length <= 32) return values.includes(value);
  if (!valueSets.has(values)) valueSets.set(values, new Set(values));
  return valueSets.get(values)!.has(value);
}

function matchesIntegerComparison(value: string | undefined, requirement: LabelRequirement): boolean {
  const bound = requirement.values[0] ?? '';
  if (value === undefined || !isIntegerText(value) || !isIntegerText(bound)) return false;
  return requirement.op === 'gt' ? BigInt(value) > BigInt(bound) : BigInt(value) < BigInt(bound);
}

/**
 * Converts a LabelSelector to requirements. An empty selector has no requirements and selects all objects. Returns
 * undefined for a missing selector, which selects no objects.
 */
export function labelSelectorRequirements(selector: LabelSelector | undefined): LabelRequirement[] | undefined {
  if (selector === undefined) return undefined;
  const requirements: LabelRequirement[] = [];
  for (const [key, value] of Object.entries(selector.matchLabels ?? {})) {
    requirements.push({ key, op: '=', values: [value] });
  }
  for (const expression of selector.matchExpressions ?? []) requirements.push(toLabelRequirement(expression));
  return requirements;
}

const requirementOperators: Readonly<Record<string, LabelRequirement['op']>> = {
  In: 'in',
  NotIn: 'notin',
  Exists: 'exists',
  DoesNotExist: '!',
};

function toLabelRequirement(expression: LabelSelectorRequirement): LabelRequirement {
  const op = getOwn(requirementOperators, expression.operator);
  if (op === undefined) throw badRequest(`"${expression.operator}" is not a valid label selector operator`);
  return { key: expression.key, op, values: expression.values ?? [] };
}

/** Whether a LabelSelector matches the labels. An empty selector matches all labels, and a missing one matches none. */
export function matchesLabelSelector(selector: LabelSelector | undefined, labels: Labels | undefined): boolean {
  if (selector === undefined) return false;
  for (const key in selector.matchLabels) {
    if (getOwn(labels, key) !== selector.matchLabels[key]) return false;
  }
  for (const expression of selector.matchExpressions ?? []) {
    if (!matchesRequirement(toLabelRequirement(expression), labels)) return false;
  }
  return true;
}

/**
 * Whether an equality-based selector matches the labels. Such a selector is a map of labels, for example in a Service.
 * An empty or missing selector matches nothing.
 */
export function matchesEqualitySelector(selector: Labels | undefined, labels: Labels | undefined): boolean {
  let hasRequirement = false;
  for (const key in selector) {
    hasRequirement = true;
    if (getOwn(labels, key) !== selector[key]) return false;
  }
  return hasRequirement;
}

/**
 * Formats a selector like kubectl, sorted by key: `a=b,c in (d,e),!f`. An empty selector is `<none>`, an invalid one
 * `<error>`.
 */
export function formatLabelSelector(selector: LabelSelector | undefined): string {
  if (selector?.matchExpressions?.some(({ operator }) => getOwn(requirementOperators, operator) === undefined))
    return '<error>';
  const text = formatLabelRequirements(labelSelectorRequirements(selector) ?? []);
  return text === '' ? '<none>' : text;
}

export function formatLabelRequirements(requirements: readonly LabelRequirement[]): string {
  return requirements
    .toSorted((a, b) => compareText(a.key, b.key))
    .map(formatRequirement)
    .join(',');
}

function formatRequirement({ key, op, values }: LabelRequirement): string {
  switch (op) {
    case 'exists':
      return key;
    case '!':
      return `!${key}`;
    case 'in':
    case 'notin':
      return `${key} ${op} (${values.toSorted().join(',')})`;
    case 'gt':
      return `${key}>${values[0]}`;
    case 'lt':
      return `${key}<${values[0]}`;
    default:
      return `${key}${op}${values[0] ?? ''}`;
  }
}

/** Formats labels like kubectl, sorted by key: `a=b,c=d`, or `<none>`. */
export function formatLabels(labels: Labels | undefined): string {
  const text = Object.keys(labels ?? {})
    .toSorted()
    .map((key) => `${key}=${labels?.[key]}`)
    .join(',');
  return text === '' ? '<none>' : text;
}
