import {
  Condition,
  int64,
  LabelSelector,
  list,
  object,
  objectFields,
  optional,
  pointer,
  required,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { MatchCondition, RuleWithOperations } from './admission-webhooks.ts';
import { FailurePolicyType, MatchPolicyType, PatchType, ReinvocationPolicyType, ValidationAction } from './enums.ts';
import { inlineFields, inlineMessage, renumbered } from './numbering.ts';

export const AuditAnnotation = object('io.k8s.api.admissionregistration.v1.AuditAnnotation', {
  key: required(1, string, "Suffix of the audit annotation's key. The prefix is the name of the policy."),
  valueExpression: required(2, string, 'CEL expression for the value of the audit annotation.'),
});
export type AuditAnnotation = Static<typeof AuditAnnotation>;

export const NamedRuleWithOperations = object(
  'io.k8s.api.admissionregistration.v1.NamedRuleWithOperations',
  {
    ...inlineFields(inlineMessage(2, 'RuleWithOperations'), RuleWithOperations.fields),
    resourceNames: optional(
      1,
      list(string, { listType: 'atomic' }),
      'Names of the objects that match. If empty, all names match.',
    ),
  },
  { mapType: 'atomic' },
);
export type NamedRuleWithOperations = Static<typeof NamedRuleWithOperations>;

export const MatchResources = object(
  'io.k8s.api.admissionregistration.v1.MatchResources',
  {
    excludeResourceRules: optional(
      4,
      list(NamedRuleWithOperations, { listType: 'atomic' }),
      'Rules for requests that do not match, even if resourceRules matches them.',
    ),
    matchPolicy: pointer(
      7,
      MatchPolicyType,
      'Whether rules match only the exact API version (Exact), or all versions of the same resource (Equivalent, the default).',
    ),
    namespaceSelector: optional(1, LabelSelector, 'Selects the namespaces of the objects by their labels.'),
    objectSelector: optional(2, LabelSelector, 'Selects the objects by their labels.'),
    resourceRules: optional(
      3,
      list(NamedRuleWithOperations, { listType: 'atomic' }),
      'Rules for requests that match. If empty, all requests match.',
    ),
  },
  { mapType: 'atomic' },
);
export type MatchResources = Static<typeof MatchResources>;

export const ParamKind = object(
  'io.k8s.api.admissionregistration.v1.ParamKind',
  {
    apiVersion: optional(1, string, 'API group and version of the parameter objects.'),
    kind: optional(2, string, 'Kind of the parameter objects.'),
  },
  { mapType: 'atomic' },
);
export type ParamKind = Static<typeof ParamKind>;

export const Validation = object('io.k8s.api.admissionregistration.v1.Validation', {
  expression: required(1, string, 'CEL expression that must be true for the request to be valid.'),
  message: optional(2, string, 'Message to show if the validation fails.'),
  messageExpression: optional(
    4,
    string,
    'CEL expression for the message to show if the validation fails. Overrides message.',
  ),
  reason: pointer(
    3,
    string,
    'Reason in the response if the validation fails: Forbidden, Invalid (the default) or RequestEntityTooLarge.',
  ),
});
export type Validation = Static<typeof Validation>;

export const Variable = object(
  'io.k8s.api.admissionregistration.v1.Variable',
  {
    expression: required(2, string, 'CEL expression for the value of the variable.'),
    name: required(1, string, 'Name of the variable. Other expressions use it as variables.<name>.'),
  },
  { mapType: 'atomic' },
);
export type Variable = Static<typeof Variable>;

/** Fields of both types of admission policies. */
const policyFields = {
  failurePolicy: pointer(
    4,
    FailurePolicyType,
    'What to do if the policy cannot be evaluated: Fail (the default) or Ignore.',
  ),
  matchConditions: optional(
    6,
    list(MatchCondition, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
    'CEL expressions that must be true for the policy to apply to a request.',
  ),
  matchConstraints: optional(2, MatchResources, 'Requests to which the policy applies.'),
  paramKind: optional(1, ParamKind, 'Kind of the parameter objects.'),
};

export const ValidatingAdmissionPolicySpec = object(
  'io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec',
  {
    ...policyFields,
    auditAnnotations: optional(
      5,
      list(AuditAnnotation, { listType: 'atomic' }),
      'Annotations to add to the audit event of the request.',
    ),
    validations: optional(
      3,
      list(Validation, { listType: 'atomic' }),
      'CEL expressions that a valid request must meet.',
    ),
    variables: optional(
      7,
      list(Variable, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Named expressions that other expressions can use.',
    ),
  },
);
export type ValidatingAdmissionPolicySpec = Static<typeof ValidatingAdmissionPolicySpec>;

export const ExpressionWarning = object('io.k8s.api.admissionregistration.v1.ExpressionWarning', {
  fieldRef: required(2, string, 'Path of the field with the expression.'),
  warning: required(3, string, 'Result of the type check.'),
});
export type ExpressionWarning = Static<typeof ExpressionWarning>;

export const TypeChecking = object('io.k8s.api.admissionregistration.v1.TypeChecking', {
  expressionWarnings: optional(
    1,
    list(ExpressionWarning, { listType: 'atomic' }),
    'Warnings about expressions with type errors.',
  ),
});
export type TypeChecking = Static<typeof TypeChecking>;

export const ValidatingAdmissionPolicyStatus = object(
  'io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyStatus',
  {
    conditions: optional(
      3,
      list(Condition, { listType: 'map', mapKeys: ['type'] }),
      'Current conditions of the policy.',
    ),
    observedGeneration: optional(1, int64, 'Generation of the spec that this status is based on.'),
    typeChecking: optional(2, TypeChecking, 'Results of checking the types in the expressions.'),
  },
);
export type ValidatingAdmissionPolicyStatus = Static<typeof ValidatingAdmissionPolicyStatus>;

export const ValidatingAdmissionPolicy = object(
  'io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicy',
  {
    ...objectFields,
    spec: stored(2, ValidatingAdmissionPolicySpec, 'Desired state of the object.'),
    status: optional(3, ValidatingAdmissionPolicyStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Validates requests with CEL expressions.' },
);
export type ValidatingAdmissionPolicy = Static<typeof ValidatingAdmissionPolicy>;

export const ApplyConfiguration = object('io.k8s.api.admissionregistration.v1.ApplyConfiguration', {
  expression: optional(1, string, 'CEL expression for an object that is merged into the object of the request.'),
});
export type ApplyConfiguration = Static<typeof ApplyConfiguration>;

export const JSONPatch = object('io.k8s.api.admissionregistration.v1.JSONPatch', {
  expression: optional(1, string, 'CEL expression for a list of JSON patch operations.'),
});
export type JSONPatch = Static<typeof JSONPatch>;

export const Mutation = object('io.k8s.api.admissionregistration.v1.Mutation', {
  applyConfiguration: optional(
    3,
    ApplyConfiguration,
    'Object to merge. Required for the patch type ApplyConfiguration.',
  ),
  jsonPatch: optional(4, JSONPatch, 'Patch operations. Required for the patch type JSONPatch.'),
  patchType: required(2, PatchType, 'Type of the patch: ApplyConfiguration or JSONPatch.'),
});
export type Mutation = Static<typeof Mutation>;

export const MutatingAdmissionPolicySpec = object('io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec', {
  ...renumbered(policyFields, { failurePolicy: 5 }),
  mutations: optional(4, list(Mutation, { listType: 'atomic' }), 'Changes to make to the object, in this order.'),
  reinvocationPolicy: optional(
    7,
    ReinvocationPolicyType,
    'Whether to call the policy again if others have changed the object since: Never or IfNeeded.',
  ),
  variables: optional(3, list(Variable, { listType: 'atomic' }), 'Named expressions that other expressions can use.'),
});
export type MutatingAdmissionPolicySpec = Static<typeof MutatingAdmissionPolicySpec>;

export const MutatingAdmissionPolicy = object(
  'io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicy',
  {
    ...objectFields,
    spec: stored(2, MutatingAdmissionPolicySpec, 'Desired state of the object.'),
  },
  { doc: 'Changes objects in requests with CEL expressions.' },
);
export type MutatingAdmissionPolicy = Static<typeof MutatingAdmissionPolicy>;

export const ParamRef = object(
  'io.k8s.api.admissionregistration.v1.ParamRef',
  {
    name: optional(1, string, 'Name of the parameter object. Cannot be used together with selector.'),
    namespace: optional(2, string, 'Namespace of the parameter object. Defaults to the namespace of the request.'),
    parameterNotFoundAction: pointer(4, string, 'What to do if no parameter object exists: Allow or Deny.'),
    selector: optional(
      3,
      LabelSelector,
      'Selects parameter objects by their labels. Cannot be used together with name.',
    ),
  },
  { mapType: 'atomic' },
);
export type ParamRef = Static<typeof ParamRef>;

/** Fields of the bindings of both types of admission policies. */
const bindingFields = {
  matchResources: optional(3, MatchResources, 'Further restricts the requests to which the policy applies.'),
  paramRef: optional(2, ParamRef, 'Parameter objects for the policy.'),
};

export const ValidatingAdmissionPolicyBindingSpec = object(
  'io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec',
  {
    ...bindingFields,
    policyName: required(1, string, 'Name of the ValidatingAdmissionPolicy.'),
    validationActions: required(
      4,
      list(ValidationAction, { listType: 'set' }),
      'What to do if a validation fails: Deny, Warn or Audit.',
    ),
  },
);
export type ValidatingAdmissionPolicyBindingSpec = Static<typeof ValidatingAdmissionPolicyBindingSpec>;

export const ValidatingAdmissionPolicyBinding = object(
  'io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBinding',
  {
    ...objectFields,
    spec: required(2, ValidatingAdmissionPolicyBindingSpec, 'Desired state of the object.'),
  },
  { doc: 'Activates a ValidatingAdmissionPolicy, and provides its parameters.' },
);
export type ValidatingAdmissionPolicyBinding = Static<typeof ValidatingAdmissionPolicyBinding>;

export const MutatingAdmissionPolicyBindingSpec = object(
  'io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBindingSpec',
  {
    ...bindingFields,
    policyName: optional(1, string, 'Name of the MutatingAdmissionPolicy.'),
  },
);
export type MutatingAdmissionPolicyBindingSpec = Static<typeof MutatingAdmissionPolicyBindingSpec>;

export const MutatingAdmissionPolicyBinding = object(
  'io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBinding',
  {
    ...objectFields,
    spec: stored(2, MutatingAdmissionPolicyBindingSpec, 'Desired state of the object.'),
  },
  { doc: 'Activates a MutatingAdmissionPolicy, and provides its parameters.' },
);
export type MutatingAdmissionPolicyBinding = Static<typeof MutatingAdmissionPolicyBinding>;
