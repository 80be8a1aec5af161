import {
  bytes,
  int32,
  LabelSelector,
  list,
  object,
  objectFields,
  optional,
  pointer,
  required,
  string,
  type Static,
} from '@wherry/apimachinery';
import {
  FailurePolicyType,
  MatchPolicyType,
  OperationType,
  ReinvocationPolicyType,
  ScopeType,
  SideEffectClass,
} from './enums.ts';
import { inlineMessage, renumbered } from './numbering.ts';

export const ServiceReference = object('io.k8s.api.admissionregistration.v1.ServiceReference', {
  name: required(2, string, 'Name of the Service.'),
  namespace: required(1, string, 'Namespace of the Service.'),
  path: pointer(3, string, 'URL path of the requests.'),
  port: pointer(4, int32, 'Port of the Service. Defaults to 443.'),
});
export type ServiceReference = Static<typeof ServiceReference>;

export const WebhookClientConfig = object('io.k8s.api.admissionregistration.v1.WebhookClientConfig', {
  caBundle: optional(
    2,
    bytes,
    "CA bundle for verifying the certificate of the webhook (PEM). Defaults to the root CAs of the apiserver's host.",
  ),
  service: optional(1, ServiceReference, 'Service of the webhook. Cannot be used together with url.'),
  url: pointer(3, string, 'HTTPS URL of the webhook. Cannot be used together with service.'),
});
export type WebhookClientConfig = Static<typeof WebhookClientConfig>;

export const MatchCondition = object('io.k8s.api.admissionregistration.v1.MatchCondition', {
  expression: required(2, string, 'CEL expression that must be true for a request to match.'),
  name: required(1, string, 'Name of the condition.'),
});
export type MatchCondition = Static<typeof MatchCondition>;

const inRule = inlineMessage(2, 'Rule');

export const RuleWithOperations = object('io.k8s.api.admissionregistration.v1.RuleWithOperations', {
  apiGroups: optional(
    inRule(1),
    list(string, { listType: 'atomic' }),
    'API groups of the resources. "*" matches all groups.',
  ),
  apiVersions: optional(
    inRule(2),
    list(string, { listType: 'atomic' }),
    'API versions of the resources. "*" matches all versions.',
  ),
  operations: optional(
    1,
    list(OperationType, { listType: 'atomic' }),
    'Operations that match: CREATE, UPDATE, DELETE, CONNECT or "*" for all.',
  ),
  resources: optional(
    inRule(3),
    list(string, { listType: 'atomic' }),
    'Resources that match, such as pods or pods/log. "*" matches all resources.',
  ),
  scope: pointer(inRule(4), ScopeType, 'Scope of the resources: Cluster, Namespaced or "*" for both (the default).'),
});
export type RuleWithOperations = Static<typeof RuleWithOperations>;

/** Fields of both types of webhooks. */
const webhookFields = {
  admissionReviewVersions: required(
    8,
    list(string, { listType: 'atomic' }),
    'Versions of AdmissionReview that the webhook supports, in order of preference.',
  ),
  clientConfig: required(2, WebhookClientConfig, 'Address of the webhook.'),
  failurePolicy: pointer(
    4,
    FailurePolicyType,
    'What to do if the webhook cannot be called: Fail (the default) or Ignore.',
  ),
  matchConditions: optional(
    11,
    list(MatchCondition, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
    'CEL expressions that must be true for the webhook to be called.',
  ),
  matchPolicy: pointer(
    9,
    MatchPolicyType,
    'Whether rules match only the exact API version (Exact), or all versions of the same resource (Equivalent, the default).',
  ),
  name: required(1, string, 'Fully qualified name of the webhook, such as pods.example.com.'),
  namespaceSelector: optional(5, LabelSelector, 'Selects the namespaces of the objects by their labels.'),
  objectSelector: optional(10, LabelSelector, 'Selects the objects by their labels.'),
  rules: optional(3, list(RuleWithOperations, { listType: 'atomic' }), 'Requests for which the webhook is called.'),
  sideEffects: required(6, SideEffectClass, 'Side effects of the webhook: None or NoneOnDryRun.'),
  timeoutSeconds: pointer(7, int32, 'Timeout of the webhook in seconds, from 1 to 30. Defaults to 10.'),
};

export const MutatingWebhook = object('io.k8s.api.admissionregistration.v1.MutatingWebhook', {
  ...renumbered(webhookFields, { matchConditions: 12, objectSelector: 11 }),
  reinvocationPolicy: pointer(
    10,
    ReinvocationPolicyType,
    'Whether to call the webhook again if others have changed the object since: Never (the default) or IfNeeded.',
  ),
});
export type MutatingWebhook = Static<typeof MutatingWebhook>;

export const MutatingWebhookConfiguration = object(
  'io.k8s.api.admissionregistration.v1.MutatingWebhookConfiguration',
  {
    ...objectFields,
    webhooks: optional(
      2,
      list(MutatingWebhook, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Webhooks, which are called in this order.',
    ),
  },
  { doc: 'Webhooks that can change or reject objects in requests.' },
);
export type MutatingWebhookConfiguration = Static<typeof MutatingWebhookConfiguration>;

export const ValidatingWebhook = object('io.k8s.api.admissionregistration.v1.ValidatingWebhook', webhookFields);
export type ValidatingWebhook = Static<typeof ValidatingWebhook>;

export const ValidatingWebhookConfiguration = object(
  'io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration',
  {
    ...objectFields,
    webhooks: optional(
      2,
      list(ValidatingWebhook, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Webhooks, which are called in parallel.',
    ),
  },
  { doc: 'Webhooks that can reject requests.' },
);
export type ValidatingWebhookConfiguration = Static<typeof ValidatingWebhookConfiguration>;
