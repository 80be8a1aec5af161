import { fieldForbidden, fieldInvalid, type LabelSelector } from '@wherry/apimachinery';
import type { PodSpec } from '../../types/core/pod.ts';
import { validateQualifiedName, type FieldErrors } from '../rules.ts';

interface Term {
  labelSelector?: LabelSelector | undefined;
  matchLabelKeys?: string[] | undefined;
  mismatchLabelKeys?: string[] | undefined;
}

/**
 * Validates `matchLabelKeys` and `mismatchLabelKeys` in pod affinity and topology spread constraints.
 * @param hasLabel whether the pod has a label. Controllers add labels, so the pods of a template may have any.
 */
export function* validateLabelKeys(spec: PodSpec, hasLabel: (key: string) => boolean, field: string): FieldErrors {
  for (const type of ['podAffinity', 'podAntiAffinity'] as const) {
    const [required, preferred] = [
      'requiredDuringSchedulingIgnoredDuringExecution',
      'preferredDuringSchedulingIgnoredDuringExecution',
    ] as const;
    const affinity = spec.affinity?.[type];
    const path = `${field}.affinity.${type}`;
    for (const [index, term] of (affinity?.[required] ?? []).entries())
      yield* validateTerm(term, hasLabel, `${path}.${required}[${index}]`);
    for (const [index, { podAffinityTerm }] of (affinity?.[preferred] ?? []).entries())
      yield* validateTerm(podAffinityTerm, hasLabel, `${path}.${preferred}[${index}].podAffinityTerm`);
  }
  for (const [index, constraint] of (spec.topologySpreadConstraints ?? []).entries())
    yield* validateTerm(constraint, hasLabel, `${field}.topologySpreadConstraints[${index}]`);
}

function* validateTerm(term: Term, hasLabel: (key: string) => boolean, field: string): FieldErrors {
  const { labelSelector: selector, matchLabelKeys = [], mismatchLabelKeys = [] } = term;
  for (const [list, keys] of Object.entries({ matchLabelKeys, mismatchLabelKeys })) {
    if (keys.length > 0 && selector === undefined) {
      yield fieldForbidden(`${field}.${list}`, 'must not be specified when labelSelector is not set');
    } else for (const [index, key] of keys.entries()) yield* validateQualifiedName(key, `${field}.${list}[${index}]`);
  }
  const selected = new Set([
    ...Object.keys(selector?.matchLabels ?? {}),
    ...(selector?.matchExpressions ?? []).map(({ key }) => key),
  ]);
  const mismatched = new Set(mismatchLabelKeys);
  for (const [index, key] of matchLabelKeys.entries()) {
    if (selected.has(key) && hasLabel(key))
      yield fieldInvalid(`${field}[${index}]`, key, 'exists in both matchLabelKeys and labelSelector');
    selected.add(key);
    if (mismatched.has(key))
      yield fieldInvalid(
        `${field}.matchLabelKeys[${index}]`,
        key,
        'exists in both matchLabelKeys and mismatchLabelKeys',
      );
  }
}
