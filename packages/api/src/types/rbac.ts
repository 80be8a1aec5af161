import {
  alwaysWritten,
  LabelSelector,
  list,
  object,
  objectFields,
  optional,
  required,
  string,
  type Static,
} from '@wherry/apimachinery';

export const PolicyRule = object('io.k8s.api.rbac.v1.PolicyRule', {
  apiGroups: optional(
    2,
    list(string, { listType: 'atomic' }),
    'API groups of the resources. "*" matches all groups, and "" is the core group.',
  ),
  nonResourceURLs: optional(
    5,
    list(string, { listType: 'atomic' }),
    'URL paths that are not resources, such as /healthz. They can end with "*". Only for ClusterRoles.',
  ),
  resourceNames: optional(
    4,
    list(string, { listType: 'atomic' }),
    'Names of the objects that the rule applies to. If empty, it applies to all objects.',
  ),
  resources: optional(
    3,
    list(string, { listType: 'atomic' }),
    'Resources that the rule applies to, such as pods or pods/log. "*" matches all resources.',
  ),
  verbs: required(
    1,
    list(string, { listType: 'atomic' }),
    'Verbs that are allowed, such as get or create. "*" allows all verbs.',
  ),
});
export type PolicyRule = Static<typeof PolicyRule>;

export const Role = object(
  'io.k8s.api.rbac.v1.Role',
  {
    ...objectFields,
    rules: optional(2, list(PolicyRule, { listType: 'atomic' }), 'Permissions in the namespace of the role.'),
  },
  { doc: 'A set of permissions in a namespace.' },
);
export type Role = Static<typeof Role>;

export const AggregationRule = object('io.k8s.api.rbac.v1.AggregationRule', {
  clusterRoleSelectors: optional(
    1,
    list(LabelSelector, { listType: 'atomic' }),
    'Selects the ClusterRoles whose rules are added to this one.',
  ),
});
export type AggregationRule = Static<typeof AggregationRule>;

export const ClusterRole = object(
  'io.k8s.api.rbac.v1.ClusterRole',
  {
    aggregationRule: optional(
      3,
      AggregationRule,
      'Selects other ClusterRoles to combine. A controller then overwrites rules.',
    ),
    ...objectFields,
    rules: optional(2, list(PolicyRule, { listType: 'atomic' }), 'Permissions of the role.'),
  },
  { doc: 'A set of permissions, for the whole cluster or for the namespaces in which it is granted.' },
);
export type ClusterRole = Static<typeof ClusterRole>;

export const RoleRef = object(
  'io.k8s.api.rbac.v1.RoleRef',
  {
    apiGroup: alwaysWritten(1, string, 'API group of the role: rbac.authorization.k8s.io.'),
    kind: required(2, string, 'Kind of the role: Role or ClusterRole.'),
    name: required(3, string, 'Name of the role.'),
  },
  { mapType: 'atomic' },
);
export type RoleRef = Static<typeof RoleRef>;

export const Subject = object(
  'io.k8s.api.rbac.v1.Subject',
  {
    apiGroup: optional(
      2,
      string,
      'API group of the subject: rbac.authorization.k8s.io for users and groups, empty for service accounts.',
    ),
    kind: required(1, string, 'Kind of the subject: User, Group or ServiceAccount.'),
    name: required(3, string, 'Name of the subject.'),
    namespace: optional(4, string, 'Namespace of the service account.'),
  },
  { mapType: 'atomic' },
);
export type Subject = Static<typeof Subject>;

export const RoleBinding = object(
  'io.k8s.api.rbac.v1.RoleBinding',
  {
    ...objectFields,
    roleRef: required(3, RoleRef, 'Role that is granted. It cannot be changed.'),
    subjects: optional(
      2,
      list(Subject, { listType: 'atomic' }),
      'Users, groups and service accounts that the role is granted to.',
    ),
  },
  { doc: 'Grants the permissions of a role in a namespace.' },
);
export type RoleBinding = Static<typeof RoleBinding>;

export const ClusterRoleBinding = object(
  'io.k8s.api.rbac.v1.ClusterRoleBinding',
  {
    ...objectFields,
    roleRef: required(3, RoleRef, 'ClusterRole that is granted. It cannot be changed.'),
    subjects: optional(
      2,
      list(Subject, { listType: 'atomic' }),
      'Users, groups and service accounts that the role is granted to.',
    ),
  },
  { doc: 'Grants the permissions of a ClusterRole in all namespaces.' },
);
export type ClusterRoleBinding = Static<typeof ClusterRoleBinding>;
