import {
  alwaysWritten,
  boolean,
  int32,
  list,
  object,
  objectFields,
  optional,
  pointer,
  required,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';

export const FlowDistinguisherMethod = object('io.k8s.api.flowcontrol.v1.FlowDistinguisherMethod', {
  type: required(1, string, 'How to divide requests into flows: ByUser or ByNamespace.'),
});
export type FlowDistinguisherMethod = Static<typeof FlowDistinguisherMethod>;

export const PriorityLevelConfigurationReference = object(
  'io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationReference',
  {
    name: required(1, string, 'Name of the PriorityLevelConfiguration.'),
  },
);
export type PriorityLevelConfigurationReference = Static<typeof PriorityLevelConfigurationReference>;

export const NonResourcePolicyRule = object('io.k8s.api.flowcontrol.v1.NonResourcePolicyRule', {
  nonResourceURLs: required(
    6,
    list(string, { listType: 'set' }),
    'URL paths that are not resources, such as /healthz. They can end with "/*".',
  ),
  verbs: required(1, list(string, { listType: 'set' }), 'Verbs that match. "*" matches all verbs.'),
});
export type NonResourcePolicyRule = Static<typeof NonResourcePolicyRule>;

export const ResourcePolicyRule = object('io.k8s.api.flowcontrol.v1.ResourcePolicyRule', {
  apiGroups: required(2, list(string, { listType: 'set' }), 'API groups that match. "*" matches all groups.'),
  clusterScope: optional(4, boolean, 'Whether requests without a namespace match.'),
  namespaces: optional(5, list(string, { listType: 'set' }), 'Namespaces that match. "*" matches all namespaces.'),
  resources: required(3, list(string, { listType: 'set' }), 'Resources that match. "*" matches all resources.'),
  verbs: required(1, list(string, { listType: 'set' }), 'Verbs that match. "*" matches all verbs.'),
});
export type ResourcePolicyRule = Static<typeof ResourcePolicyRule>;

export const GroupSubject = object('io.k8s.api.flowcontrol.v1.GroupSubject', {
  name: required(1, string, 'Name of the group. "*" matches all groups.'),
});
export type GroupSubject = Static<typeof GroupSubject>;

export const ServiceAccountSubject = object('io.k8s.api.flowcontrol.v1.ServiceAccountSubject', {
  name: required(2, string, 'Name of the service account. "*" matches all service accounts in the namespace.'),
  namespace: required(1, string, 'Namespace of the service account.'),
});
export type ServiceAccountSubject = Static<typeof ServiceAccountSubject>;

export const UserSubject = object('io.k8s.api.flowcontrol.v1.UserSubject', {
  name: required(1, string, 'Name of the user. "*" matches all users.'),
});
export type UserSubject = Static<typeof UserSubject>;

export const FlowControlSubject = object(
  'io.k8s.api.flowcontrol.v1.Subject',
  {
    group: optional(3, GroupSubject, 'Group that matches. Required for the kind Group.'),
    kind: required(1, string, 'Kind of the subject: User, Group or ServiceAccount.'),
    serviceAccount: optional(
      4,
      ServiceAccountSubject,
      'Service account that matches. Required for the kind ServiceAccount.',
    ),
    user: optional(2, UserSubject, 'User that matches. Required for the kind User.'),
  },
  { union: { discriminator: 'kind', fields: ['group', 'serviceAccount', 'user'] } },
);
export type FlowControlSubject = Static<typeof FlowControlSubject>;

export const PolicyRulesWithSubjects = object('io.k8s.api.flowcontrol.v1.PolicyRulesWithSubjects', {
  nonResourceRules: optional(
    3,
    list(NonResourcePolicyRule, { listType: 'atomic' }),
    'Rules for requests to URL paths that are not resources.',
  ),
  resourceRules: optional(2, list(ResourcePolicyRule, { listType: 'atomic' }), 'Rules for requests to resources.'),
  subjects: required(
    1,
    list(FlowControlSubject, { listType: 'atomic' }),
    'Users, groups and service accounts whose requests match.',
  ),
});
export type PolicyRulesWithSubjects = Static<typeof PolicyRulesWithSubjects>;

export const FlowSchemaSpec = object('io.k8s.api.flowcontrol.v1.FlowSchemaSpec', {
  distinguisherMethod: optional(
    3,
    FlowDistinguisherMethod,
    'How to divide the requests into flows, which are served fairly. If not set, all requests are in one flow.',
  ),
  matchingPrecedence: alwaysWritten(
    2,
    int32,
    'Precedence of the FlowSchema, from 1 to 10000. Of all that match a request, the one with the lowest value is used.',
  ),
  priorityLevelConfiguration: required(1, PriorityLevelConfigurationReference, 'Priority level of the requests.'),
  rules: optional(
    4,
    list(PolicyRulesWithSubjects, { listType: 'atomic' }),
    'Rules for requests that match. At least one of them must match.',
  ),
});
export type FlowSchemaSpec = Static<typeof FlowSchemaSpec>;

export const FlowSchemaCondition = object('io.k8s.api.flowcontrol.v1.FlowSchemaCondition', {
  lastTransitionTime: optional(3, time, "Time of the last change of the condition's status."),
  message: optional(5, string, 'Human-readable details about the last change.'),
  reason: optional(4, string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: optional(2, string, 'Status of the condition: True, False or Unknown.'),
  type: optional(1, string, 'Type of the condition, such as Dangling.'),
});
export type FlowSchemaCondition = Static<typeof FlowSchemaCondition>;

export const FlowSchemaStatus = object('io.k8s.api.flowcontrol.v1.FlowSchemaStatus', {
  conditions: optional(
    1,
    list(FlowSchemaCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the FlowSchema.',
  ),
});
export type FlowSchemaStatus = Static<typeof FlowSchemaStatus>;

export const FlowSchema = object(
  'io.k8s.api.flowcontrol.v1.FlowSchema',
  {
    ...objectFields,
    spec: stored(2, FlowSchemaSpec, 'Desired state of the object.'),
    status: optional(3, FlowSchemaStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Assigns requests to a priority level.' },
);
export type FlowSchema = Static<typeof FlowSchema>;

export const ExemptPriorityLevelConfiguration = object('io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration', {
  lendablePercent: pointer(2, int32, 'Percentage of its concurrency that other priority levels can borrow.'),
  nominalConcurrencyShares: pointer(
    1,
    int32,
    "Share of the apiserver's total concurrency that is reserved for this priority level.",
  ),
});
export type ExemptPriorityLevelConfiguration = Static<typeof ExemptPriorityLevelConfiguration>;

export const QueuingConfiguration = object('io.k8s.api.flowcontrol.v1.QueuingConfiguration', {
  handSize: alwaysWritten(
    2,
    int32,
    'Number of queues that each flow is assigned to. A request joins the shortest of them.',
  ),
  queueLengthLimit: alwaysWritten(3, int32, 'Maximum number of requests that can wait in a queue.'),
  queues: alwaysWritten(1, int32, 'Number of queues.'),
});
export type QueuingConfiguration = Static<typeof QueuingConfiguration>;

export const LimitResponse = object(
  'io.k8s.api.flowcontrol.v1.LimitResponse',
  {
    queuing: optional(2, QueuingConfiguration, 'Settings of the queues. Only for the type Queue.'),
    type: required(1, string, 'What to do with requests that cannot be served immediately: Queue or Reject.'),
  },
  { union: { discriminator: 'type', fields: ['queuing'] } },
);
export type LimitResponse = Static<typeof LimitResponse>;

export const LimitedPriorityLevelConfiguration = object('io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration', {
  borrowingLimitPercent: pointer(
    4,
    int32,
    'Maximum concurrency that can be borrowed from other priority levels, as a percentage of its own. If not set, there is no limit.',
  ),
  lendablePercent: pointer(3, int32, 'Percentage of its concurrency that other priority levels can borrow.'),
  limitResponse: alwaysWritten(2, LimitResponse, 'What to do with requests that cannot be served immediately.'),
  nominalConcurrencyShares: pointer(
    1,
    int32,
    "Share of the apiserver's total concurrency that this priority level gets. Defaults to 30.",
  ),
});
export type LimitedPriorityLevelConfiguration = Static<typeof LimitedPriorityLevelConfiguration>;

export const PriorityLevelConfigurationSpec = object(
  'io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec',
  {
    exempt: optional(3, ExemptPriorityLevelConfiguration, 'Settings for the type Exempt.'),
    limited: optional(2, LimitedPriorityLevelConfiguration, 'Settings for the type Limited.'),
    type: required(1, string, 'Whether the number of concurrent requests is limited (Limited) or not (Exempt).'),
  },
  { union: { discriminator: 'type', fields: ['exempt', 'limited'] } },
);
export type PriorityLevelConfigurationSpec = Static<typeof PriorityLevelConfigurationSpec>;

export const PriorityLevelConfigurationCondition = object(
  'io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationCondition',
  {
    lastTransitionTime: optional(3, time, "Time of the last change of the condition's status."),
    message: optional(5, string, 'Human-readable details about the last change.'),
    reason: optional(4, string, 'Machine-readable reason for the last change, in CamelCase.'),
    status: optional(2, string, 'Status of the condition: True, False or Unknown.'),
    type: optional(1, string, 'Type of the condition.'),
  },
);
export type PriorityLevelConfigurationCondition = Static<typeof PriorityLevelConfigurationCondition>;

export const PriorityLevelConfigurationStatus = object('io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationStatus', {
  conditions: optional(
    1,
    list(PriorityLevelConfigurationCondition, {
      listType: 'map',
      mapKeys: ['type'],
      patchStrategy: 'merge',
      patchMergeKey: 'type',
    }),
    'Current conditions of the priority level.',
  ),
});
export type PriorityLevelConfigurationStatus = Static<typeof PriorityLevelConfigurationStatus>;

export const PriorityLevelConfiguration = object(
  'io.k8s.api.flowcontrol.v1.PriorityLevelConfiguration',
  {
    ...objectFields,
    spec: stored(2, PriorityLevelConfigurationSpec, 'Desired state of the object.'),
    status: optional(3, PriorityLevelConfigurationStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Limits how many requests of a priority level the apiserver serves at the same time.' },
);
export type PriorityLevelConfiguration = Static<typeof PriorityLevelConfiguration>;
