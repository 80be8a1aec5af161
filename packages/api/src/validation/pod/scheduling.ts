import { fieldDuplicate, fieldInvalid, fieldNotSupported, fieldRequired, isLabelValue } from '@wherry/apimachinery';
import type {
  Affinity,
  PodAffinity,
  PodAffinityTerm,
  Taint,
  Toleration,
  TopologySpreadConstraint,
} from '../../types/core/scheduling.ts';
import { validateLabelSelector } from '../metadata.ts';
import { validateNodeSelector, validateNodeSelectorTerm } from '../node-selector.ts';
import {
  validateDns1123Label,
  validateOptionalEnum,
  validateQualifiedName,
  validateRequiredEnum,
  type FieldErrors,
} from '../rules.ts';

const taintEffects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];
const requiredTermsField = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferredTermsField = 'preferredDuringSchedulingIgnoredDuringExecution';

export function* validateAffinity(rules: Affinity | undefined, field: string): FieldErrors {
  const node = rules?.nodeAffinity;
  if (node?.[requiredTermsField] !== undefined)
    yield* validateNodeSelector(node[requiredTermsField], `${field}.nodeAffinity.${requiredTermsField}`);
  for (const [index, term] of (node?.[preferredTermsField] ?? []).entries()) {
    const path = `${field}.nodeAffinity.${preferredTermsField}[${index}]`;
    yield* validateWeight(term.weight, path);
    yield* validateNodeSelectorTerm(term.preference, `${path}.preference`, 'preferred');
  }
  yield* validatePodAffinity(rules?.podAffinity, `${field}.podAffinity`);
  yield* validatePodAffinity(rules?.podAntiAffinity, `${field}.podAntiAffinity`);
}

function* validateWeight(value: number, path: string): FieldErrors {
  if (value <= 0 || value > 100) yield fieldInvalid(`${path}.weight`, value, 'must be in the range 1-100');
}

function* validatePodAffinity(rules: PodAffinity | undefined, field: string): FieldErrors {
  for (const [index, term] of (rules?.[requiredTermsField] ?? []).entries()) {
    yield* validatePodAffinityTerm(term, `${field}.${requiredTermsField}[${index}]`);
  }
  for (const [index, term] of (rules?.[preferredTermsField] ?? []).entries()) {
    const path = `${field}.${preferredTermsField}[${index}]`;
    yield* validateWeight(term.weight, path);
    yield* validatePodAffinityTerm(term.podAffinityTerm, `${path}.podAffinityTerm`);
  }
}

function* validatePodAffinityTerm(term: PodAffinityTerm, field: string): FieldErrors {
  yield* validateLabelSelector(term.labelSelector, `${field}.labelSelector`);
  yield* validateLabelSelector(term.namespaceSelector, `${field}.namespaceSelector`);
  for (const name of term.namespaces ?? []) yield* validateDns1123Label(name, `${field}.namespace`);
  if (term.topologyKey === '') yield fieldRequired(`${field}.topologyKey`, 'can not be empty');
  yield* validateQualifiedName(term.topologyKey, `${field}.topologyKey`);
}

export function* validateTolerations(list: readonly Toleration[], field: string): FieldErrors {
  for (const [index, toleration] of list.entries()) {
    const path = `${field}[${index}]`;
    const { key = '', operator = '', value = '', effect = '' } = toleration;
    if (key !== '') yield* validateQualifiedName(key, `${path}.key`);
    if (key === '' && operator !== 'Exists') {
      const detail = 'operator must be Exists when `key` is empty, which means "match all values and all keys"';
      yield fieldInvalid(`${path}.operator`, operator, detail);
    }
    if (toleration.tolerationSeconds !== undefined && effect !== 'NoExecute') {
      yield fieldInvalid(`${path}.effect`, effect, "effect must be 'NoExecute' when `tolerationSeconds` is set");
    }
    yield* validateTolerationValue(operator, value, `${path}.operator`);
    if (effect !== '') yield* validateOptionalEnum(effect, taintEffects, `${path}.effect`);
  }
}

function* validateTolerationValue(operator: string, value: string, field: string): FieldErrors {
  if (operator === 'Exists') {
    if (value !== '') yield fieldInvalid(field, value, "value must be empty when `operator` is 'Exists'");
  } else if (operator === 'Equal' || operator === '') {
    const messages = isLabelValue(value);
    if (messages.length > 0) yield fieldInvalid(field, value, messages.join(';'));
  } else {
    yield fieldNotSupported(field, operator, ['Equal', 'Exists']);
  }
}

export function* validateTaints(list: readonly Taint[], field: string): FieldErrors {
  const seen = new Set<string>();
  for (const [index, taint] of list.entries()) {
    const path = `${field}[${index}]`;
    yield* validateQualifiedName(taint.key, `${path}.key`);
    const messages = isLabelValue(taint.value ?? '');
    if (messages.length > 0) yield fieldInvalid(`${path}.value`, taint.value, messages.join(';'));
    yield* validateRequiredEnum(taint.effect, taintEffects, `${path}.effect`);
    const key = `${taint.effect}/${taint.key}`;
    if (seen.has(key)) {
      yield { ...fieldDuplicate(path, taint), detail: 'taints must be unique by key and effect pair' };
    }
    seen.add(key);
  }
}

export function* validateTopologySpreadConstraints(
  list: readonly TopologySpreadConstraint[],
  field: string,
): FieldErrors {
  const seen = new Set<string>();
  for (const [index, constraint] of list.entries()) {
    const path = `${field}[${index}]`;
    const { maxSkew, topologyKey, whenUnsatisfiable, minDomains } = constraint;
    if (maxSkew <= 0) yield fieldInvalid(`${path}.maxSkew`, maxSkew, 'must be greater than zero');
    if (topologyKey === '') yield fieldRequired(`${path}.topologyKey`, 'can not be empty');
    if (!['DoNotSchedule', 'ScheduleAnyway'].includes(whenUnsatisfiable)) {
      yield fieldNotSupported(`${path}.whenUnsatisfiable`, whenUnsatisfiable, ['DoNotSchedule', 'ScheduleAnyway']);
    }
    const pair = `{${topologyKey}, ${whenUnsatisfiable}}`;
    if (seen.has(pair)) yield fieldDuplicate(`${path}.{topologyKey, whenUnsatisfiable}`, pair);
    seen.add(pair);
    if (minDomains !== undefined && minDomains <= 0) {
      yield fieldInvalid(`${path}.minDomains`, minDomains, 'must be greater than zero');
    }
    if (minDomains !== undefined && whenUnsatisfiable !== 'DoNotSchedule') {
      const detail = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${whenUnsatisfiable}`;
      yield fieldInvalid(`${path}.minDomains`, minDomains, detail);
    }
    yield* validateOptionalEnum(constraint.nodeAffinityPolicy, ['Honor', 'Ignore'], `${path}.nodeAffinityPolicy`);
    yield* validateOptionalEnum(constraint.nodeTaintsPolicy, ['Honor', 'Ignore'], `${path}.nodeTaintsPolicy`);
    yield* validateLabelSelector(constraint.labelSelector, `${path}.labelSelector`);
  }
}
