import { isDeepStrictEqual } from 'node:util';
import type { Unstructured } from '../../resources/unstructured.ts';
import { type PolicyRule, uncoveredRules } from './policy-rules.ts';

/** Changes that give a role the expected permissions, or a binding the expected subjects. */
export interface ReconcileResult {
  readonly object: Unstructured;
  readonly operation: 'none' | 'create' | 'update' | 'recreate';
  /** Whether the object's autoupdate annotation forbids changes. */
  readonly isProtected: boolean;
  readonly missingRules: readonly PolicyRule[];
  readonly extraRules: readonly PolicyRule[];
  readonly missingSubjects: readonly Subject[];
  readonly extraSubjects: readonly Subject[];
}

export interface Subject {
  readonly kind: string;
  readonly apiGroup?: string | undefined;
  readonly name: string;
  readonly namespace?: string | undefined;
}

type Role = Unstructured & {
  readonly rules?: readonly PolicyRule[] | null;
  readonly aggregationRule?: { readonly clusterRoleSelectors?: readonly object[] | null } | null;
};
type Binding = Unstructured & { readonly roleRef?: object; readonly subjects?: readonly Subject[] | null };

const emptyResult = { missingRules: [], extraRules: [], missingSubjects: [], extraSubjects: [], isProtected: false };

/** @param existing the role in the cluster, undefined if there is none */
export function reconcileRole(existing: Role | undefined, expected: Role, removeExtra: boolean): ReconcileResult {
  const wanted = expected.rules ?? [];
  if (!existing) return { ...emptyResult, object: expected, operation: 'create', missingRules: wanted };
  const owned = existing.rules ?? [];
  const existingRule = existing.aggregationRule ?? undefined;
  const expectedRule = expected.aggregationRule ?? undefined;
  // The server computes the rules of aggregated roles, so none of them is an extra rule.
  const extraRules = existingRule && expectedRule ? [] : uncoveredRules(wanted, owned);
  const missingRules = uncoveredRules(owned, wanted);
  let object: Role = mergedMetadata(existing, expected);
  if (removeExtra) {
    if (missingRules.length + extraRules.length > 0) object = { ...object, rules: wanted };
  } else if (missingRules.length > 0) object = { ...object, rules: [...owned, ...missingRules] };
  const aggregationRule = reconcileAggregation(existingRule, expectedRule, removeExtra);
  if (!isDeepStrictEqual(aggregationRule, existingRule)) {
    const { aggregationRule: _, ...rest } = object;
    object = (aggregationRule ? { ...rest, aggregationRule } : rest) as Role;
  }
  return {
    ...emptyResult,
    object,
    operation: isDeepStrictEqual(object, existing) ? 'none' : 'update',
    isProtected: isAutoupdateOff(existing),
    missingRules,
    extraRules,
  };
}

type Aggregation = Role['aggregationRule'];

function reconcileAggregation(existingRule: Aggregation, expectedRule: Aggregation, removeExtra: boolean): Aggregation {
  if (!expectedRule) return undefined;
  if (!existingRule) return expectedRule;
  const old = existingRule.clusterRoleSelectors ?? [];
  const next = expectedRule.clusterRoleSelectors ?? [];
  const difference = (from: readonly object[], to: readonly object[]): object[] =>
    to.filter((selector) => !from.some((other) => isDeepStrictEqual(other, selector)));
  const missing = difference(old, next);
  if (removeExtra) return missing.length + difference(next, old).length > 0 ? expectedRule : existingRule;
  return missing.length > 0 ? { ...existingRule, clusterRoleSelectors: [...old, ...missing] } : existingRule;
}

/** @param existing the binding in the cluster, undefined if there is none */
export function reconcileBinding(
  existing: Binding | undefined,
  expected: Binding,
  removeExtra: boolean,
): ReconcileResult {
  const wanted = expected.subjects ?? [];
  if (!existing) return { ...emptyResult, object: expected, operation: 'create', missingSubjects: wanted };
  const isProtected = isAutoupdateOff(existing);
  // The role of a binding is immutable, so the binding must be replaced.
  if (!isDeepStrictEqual(existing.roleRef, expected.roleRef))
    return { ...emptyResult, object: expected, operation: 'recreate', isProtected };
  const owned = existing.subjects ?? [];
  const missingSubjects = missingSubjectsOf(owned, wanted);
  const extraSubjects = missingSubjectsOf(wanted, owned);
  let object: Binding = mergedMetadata(existing, expected);
  if (removeExtra) {
    if (missingSubjects.length + extraSubjects.length > 0) object = { ...object, subjects: wanted };
  } else if (missingSubjects.length > 0) object = { ...object, subjects: [...owned, ...missingSubjects] };
  const operation = isDeepStrictEqual(object, existing) ? 'none' : 'update';
  return { ...emptyResult, object, operation, isProtected, missingSubjects, extraSubjects };
}

function missingSubjectsOf(from: readonly Subject[], to: readonly Subject[]): Subject[] {
  const known = new Set(from.map(subjectKey));
  return to.filter((subject) => !known.has(subjectKey(subject)));
}

/** Returns a key for comparing subjects. Like the server, it adds the default API group of users and groups. */
function subjectKey({ kind, apiGroup, name, namespace }: Subject): string {
  const initial = kind === 'ServiceAccount' ? '' : 'rbac.authorization.k8s.io';
  return JSON.stringify([kind, apiGroup || initial, name, namespace ?? '']);
}

function isAutoupdateOff({ metadata }: Unstructured): boolean {
  return metadata.annotations?.['rbac.authorization.kubernetes.io/autoupdate'] === 'false';
}

/** Adds the expected labels and annotations. Existing values are not overwritten. */
function mergedMetadata<T extends Unstructured>(existing: T, expected: T): T {
  const metadata = { ...existing.metadata };
  for (const field of ['annotations', 'labels'] as const) {
    const merged = { ...expected.metadata[field], ...existing.metadata[field] };
    if (Object.keys(merged).length > 0) metadata[field] = merged;
  }
  return { ...existing, metadata };
}
