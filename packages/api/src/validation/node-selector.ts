import { fieldRequired, isLabelValue, fieldForbidden, fieldInvalid } from '@wherry/apimachinery';
import type { NodeSelector, NodeSelectorTerm, NodeSelectorRequirement } from '../types/core/scheduling.ts';
import { type FieldErrors, invalidWithMessages, validateQualifiedName, validateDns1123Subdomain } from './rules.ts';

export function* validateNodeSelector(selector: NodeSelector, field: string): FieldErrors {
  const terms = `${field}.nodeSelectorTerms`;
  if (selector.nodeSelectorTerms.length === 0) yield fieldRequired(terms, 'must have at least one node selector term');
  for (const [index, term] of selector.nodeSelectorTerms.entries())
    yield* validateNodeSelectorTerm(term, `${terms}[${index}]`, 'required');
}

export function* validateNodeSelectorTerm(
  term: NodeSelectorTerm,
  field: string,
  use: 'preferred' | 'required',
): FieldErrors {
  for (const [index, requirement] of (term.matchExpressions ?? []).entries()) {
    const path = `${field}.matchExpressions[${index}]`;
    yield* validateNodeSelectorRequirement(requirement, path);
    // A preference for an invalid value does not prevent scheduling, so upstream accepts it.
    if (use === 'preferred') continue;
    for (const [i, value] of (requirement.values ?? []).entries())
      yield* invalidWithMessages(isLabelValue(value), value, `${path}.values[${i}]`);
  }
  for (const [index, requirement] of (term.matchFields ?? []).entries()) {
    yield* validateNodeFieldSelectorRequirement(requirement, `${field}.matchFields[${index}]`);
  }
}

function* validateNodeSelectorRequirement(
  { key, operator, values = [] }: NodeSelectorRequirement,
  field: string,
): FieldErrors {
  switch (operator) {
    case 'In':
    case 'NotIn':
      if (values.length === 0) {
        yield fieldRequired(`${field}.values`, "must be specified when `operator` is 'In' or 'NotIn'");
      }
      break;
    case 'Exists':
    case 'DoesNotExist':
      if (values.length > 0) {
        yield fieldForbidden(`${field}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
      }
      break;
    case 'Gt':
    case 'Lt':
      if (values.length !== 1) {
        yield fieldRequired(`${field}.values`, "must be specified single value when `operator` is 'Lt' or 'Gt'");
      }
      break;
    default:
      yield fieldInvalid(`${field}.operator`, operator, 'not a valid selector operator');
  }
  yield* validateQualifiedName(key, `${field}.key`);
}

function* validateNodeFieldSelectorRequirement(
  { key, operator, values = [] }: NodeSelectorRequirement,
  field: string,
): FieldErrors {
  if (operator !== 'In' && operator !== 'NotIn') {
    yield fieldInvalid(`${field}.operator`, operator, 'not a valid selector operator');
  } else if (values.length !== 1) {
    const detail = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
    yield fieldRequired(`${field}.values`, detail);
  }
  if (key !== 'metadata.name') yield fieldInvalid(`${field}.key`, key, 'not a valid field selector key');
  else for (const [i, value] of values.entries()) yield* validateDns1123Subdomain(value, `${field}.values[${i}]`);
}
