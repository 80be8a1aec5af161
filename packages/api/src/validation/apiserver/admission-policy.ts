import {
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  isDns1035Label,
  isDns1123Subdomain,
} from '@wherry/apimachinery';
import type {
  AuditAnnotation,
  MatchResources,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  Mutation,
  ParamKind,
  ParamRef,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  Validation,
  Variable,
} from '../../types/admission-policies.ts';
import { byteLength, validateConditions, validateLabelSelector } from '../metadata.ts';
import {
  validateDns1123Subdomain,
  validateOptionalEnum,
  validatePathSegmentName,
  validateQualifiedName,
  validateRequiredEnum,
  type FieldErrors,
} from '../rules.ts';
import {
  failurePolicies,
  reinvocationPolicies,
  validateMatchConditions,
  validateMatchResources,
} from './match-rules.ts';
import { repeatedIndexes } from '../lookups.ts';

const maxAuditAnnotations = 20;
const maxValueExpressionBytes = 5 * 1024;
const celReservedWords = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(
    ' ',
  ),
);

export function* validateValidatingAdmissionPolicy({ metadata, spec }: ValidatingAdmissionPolicy): FieldErrors {
  yield* validateCommonPolicySpec(spec ?? {});
  const { validations = [], auditAnnotations = [] } = spec ?? {};
  if (validations.length === 0 && auditAnnotations.length === 0) {
    const detail = 'validations or auditAnnotations must contain at least one item';
    yield fieldRequired('spec.validations', detail);
    yield fieldRequired('spec.auditAnnotations', detail);
    return;
  }
  for (const [index, item] of validations.entries()) yield* validateValidation(item, `spec.validations[${index}]`);
  const field = 'spec.auditAnnotations';
  if (auditAnnotations.length > maxAuditAnnotations) {
    yield fieldInvalid(field, auditAnnotations, `must not have more than ${maxAuditAnnotations} auditAnnotations`);
  }
  const keys = new Set<string>();
  for (const [index, item] of auditAnnotations.entries()) {
    yield* validateAuditAnnotation(item, metadata.name ?? '', `${field}[${index}]`);
    if (keys.has(item.key)) yield fieldDuplicate(`${field}[${index}].key`, item.key);
    keys.add(item.key);
  }
}

export function* validateValidatingAdmissionPolicyStatus({ status }: ValidatingAdmissionPolicy): FieldErrors {
  for (const [index, { warning, fieldRef }] of (status?.typeChecking?.expressionWarnings ?? []).entries()) {
    const path = `status.typeChecking.expressionWarnings[${index}]`;
    if (warning === '') yield fieldRequired(`${path}.warning`);
    if (fieldRef.trim() === '') yield fieldRequired(`${path}.fieldRef`);
  }
  yield* validateConditions(status?.conditions, 'status.conditions');
}

export function* validateMutatingAdmissionPolicy({ spec }: MutatingAdmissionPolicy): FieldErrors {
  yield* validateCommonPolicySpec(spec ?? {});
  yield* validateMutatingOperations(spec?.matchConstraints, 'spec.matchConstraints');
  yield* validateRequiredEnum(spec?.reinvocationPolicy, reinvocationPolicies, 'spec.reinvocationPolicy');
  const mutations = spec?.mutations ?? [];
  if (mutations.length === 0) yield fieldRequired('spec.mutations', 'mutations must contain at least one item');
  for (const [index, item] of mutations.entries()) yield* validateMutation(item, `spec.mutations[${index}]`);
}

/** Validates the operations of a mutating policy. DELETE is forbidden, because there is no object to change. */
function* validateMutatingOperations(match: MatchResources | undefined, field: string): FieldErrors {
  const mutable = ['*', 'CONNECT', 'CREATE', 'UPDATE'];
  for (const { operations = [] } of match?.resourceRules ?? [])
    for (const operation of operations)
      if (!mutable.includes(operation))
        yield fieldNotSupported(`${field}.resourceRules.operations`, operation, mutable);
}

type CommonPolicySpec = Pick<
  MutatingAdmissionPolicy['spec'],
  'failurePolicy' | 'paramKind' | 'matchConstraints' | 'matchConditions' | 'variables'
>;

function* validateCommonPolicySpec(spec: CommonPolicySpec): FieldErrors {
  yield* validateRequiredEnum(spec.failurePolicy, failurePolicies, 'spec.failurePolicy');
  if (spec.paramKind !== undefined) yield* validateParamKind(spec.paramKind, 'spec.paramKind');
  const field = 'spec.matchConstraints';
  if (spec.matchConstraints === undefined) yield fieldRequired(field);
  else {
    yield* validateMatchResources(spec.matchConstraints, field);
    if ((spec.matchConstraints.resourceRules ?? []).length === 0) yield fieldRequired(`${field}.resourceRules`);
  }
  yield* validateMatchConditions(spec.matchConditions, 'spec.matchConditions');
  for (const [index, item] of (spec.variables ?? []).entries())
    yield* validateVariable(item, `spec.variables[${index}]`);
}

function* validateParamKind({ apiVersion = '', kind = '' }: ParamKind, field: string): FieldErrors {
  const path = `${field}.apiVersion`;
  const parts = apiVersion.split('/');
  const [group, version] = parts.length === 1 ? ['', apiVersion] : [parts[0] ?? '', parts[1] ?? ''];
  if (apiVersion === '') yield fieldRequired(path);
  else if (parts.length > 2) {
    yield fieldInvalid(path, apiVersion, `unexpected GroupVersion string: ${apiVersion}`);
  } else {
    yield* invalidWithJoinedMessages(group === '' ? [] : isDns1123Subdomain(group), group, path);
    if (version === '') yield fieldInvalid(path, apiVersion, 'version must be specified');
    else yield* invalidWithJoinedMessages(isDns1035Label(version), version, path);
  }
  if (kind === '') yield fieldRequired(`${field}.kind`);
  else {
    const messages = isDns1035Label(kind.toLowerCase());
    const detail = `may have mixed case, but should otherwise match: ${messages.join(',')}`;
    if (messages.length > 0) yield fieldInvalid(`${field}.kind`, kind, detail);
  }
}

function* invalidWithJoinedMessages(messages: readonly string[], value: string, field: string): FieldErrors {
  if (messages.length > 0) yield fieldInvalid(field, value, messages.join(','));
}

function* validateVariable({ name, expression }: Variable, field: string): FieldErrors {
  if (name.trim() === '') yield fieldRequired(`${field}.name`, 'name is not specified');
  else if (!/^[_a-zA-Z][_a-zA-Z0-9]*$/.test(name) || celReservedWords.has(name)) {
    yield fieldInvalid(`${field}.name`, name, 'name is not a valid CEL identifier');
  }
  if (expression.trim() === '') yield fieldRequired(`${field}.expression`, 'expression is not specified');
}

function* validateValidation(
  { expression, message = '', messageExpression = '', reason }: Validation,
  field: string,
): FieldErrors {
  if (expression.trim() === '') yield fieldRequired(`${field}.expression`, 'expression is not specified');
  if (messageExpression !== '' && messageExpression.trim() === '') {
    yield fieldInvalid(`${field}.messageExpression`, messageExpression, 'must be non-empty if specified');
  }
  const path = `${field}.message`;
  if (message !== '' && message.trim() === '') {
    yield fieldInvalid(path, message, 'message must be non-empty if specified');
  } else if (/[\n\r]/.test(message.trim())) yield fieldInvalid(path, message, 'message must not contain line breaks');
  yield* validateOptionalEnum(reason, ['Forbidden', 'Invalid', 'RequestEntityTooLarge'], `${field}.reason`);
}

function* validateAuditAnnotation(
  { key, valueExpression }: AuditAnnotation,
  policy: string,
  field: string,
): FieldErrors {
  if (policy === '') yield fieldInvalid(`${field}.key`, key, 'requires metadata.name be non-empty');
  else yield* validateQualifiedName(`${policy}/${key}`, `${field}.key`);
  const expression = valueExpression.trim();
  const path = `${field}.valueExpression`;
  if (expression === '') yield fieldRequired(path, 'valueExpression is not specified');
  else if (byteLength(expression) > maxValueExpressionBytes) {
    yield fieldRequired(path, `must not exceed ${maxValueExpressionBytes} bytes in length`);
  }
}

function* validateMutation({ patchType, applyConfiguration, jsonPatch }: Mutation, field: string): FieldErrors {
  const parts = { ApplyConfiguration: applyConfiguration, JSONPatch: jsonPatch } as const;
  const names = { ApplyConfiguration: 'applyConfiguration', JSONPatch: 'jsonPatch' } as const;
  if (patchType === '') yield fieldRequired(`${field}.patchType`);
  else if (patchType !== 'ApplyConfiguration' && patchType !== 'JSONPatch') {
    yield fieldNotSupported(`${field}.patchType`, patchType, ['ApplyConfiguration', 'JSONPatch']);
  } else {
    const path = `${field}.${names[patchType]}`;
    const other = patchType === 'JSONPatch' ? 'ApplyConfiguration' : 'JSONPatch';
    if (parts[other] !== undefined) {
      yield fieldForbidden(`${field}.${names[other]}`, `must not be specified when patchType is ${patchType}`);
    }
    if (parts[patchType] === undefined) yield fieldRequired(path, `must be specified when patchType is ${patchType}`);
    else if ((parts[patchType].expression ?? '').trim() === '') {
      yield fieldRequired(`${path}.expression`, 'expression is not specified');
    }
  }
}

export function* validateValidatingAdmissionPolicyBinding({ spec }: ValidatingAdmissionPolicyBinding): FieldErrors {
  yield* validatePolicyBindingSpec(spec);
  const field = 'spec.validationActions';
  const actions = spec.validationActions;
  const repeated = repeatedIndexes(actions);
  for (const [index, action] of actions.entries()) {
    if (!['Audit', 'Deny', 'Warn'].includes(action)) {
      yield fieldNotSupported(`${field}[${index}]`, action, ['Audit', 'Deny', 'Warn']);
    }
    if (repeated.has(index)) yield fieldDuplicate(`${field}[${index}]`, action);
  }
  if (actions.includes('Deny') && actions.includes('Warn')) {
    const detail =
      'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)';
    yield fieldInvalid(field, actions, detail);
  }
  if (actions.length === 0) yield fieldRequired(field, 'at least one validation action is required');
}

export function* validateMutatingAdmissionPolicyBinding({ spec }: MutatingAdmissionPolicyBinding): FieldErrors {
  yield* validatePolicyBindingSpec(spec ?? {});
  yield* validateMutatingOperations(spec?.matchResources, 'spec.matchResources');
}

/** Validates the spec of a policy binding. Upstream's messages contain the misspelled path `spec.matchResouces`. */
function* validatePolicyBindingSpec(spec: MutatingAdmissionPolicyBinding['spec']): FieldErrors {
  const policy = spec.policyName ?? '';
  if (policy === '') yield fieldRequired('spec.policyName');
  else yield* validateDns1123Subdomain(policy, 'spec.policyName');
  if (spec.paramRef !== undefined) yield* validateParamRef(spec.paramRef, 'spec.paramRef');
  yield* validateMatchResources(spec.matchResources, 'spec.matchResouces');
}

function* validateParamRef(
  { name = '', selector, parameterNotFoundAction: action = '' }: ParamRef,
  field: string,
): FieldErrors {
  const exclusive = 'name and selector are mutually exclusive';
  if (name !== '') {
    yield* validatePathSegmentName(name, `${field}.name`);
    if (selector !== undefined) yield fieldForbidden(`${field}.name`, exclusive);
  }
  if (selector !== undefined) {
    yield* validateLabelSelector(selector, `${field}.selector`);
    if (name !== '') yield fieldForbidden(`${field}.selector`, exclusive);
  }
  if (name === '' && selector === undefined) yield fieldRequired(field, 'one of name or selector must be specified');
  yield* validateRequiredEnum(action, ['Deny', 'Allow'], `${field}.parameterNotFoundAction`);
}
