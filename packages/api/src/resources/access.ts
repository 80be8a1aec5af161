import {
  certificateSigningRequestColumns,
  clusterTrustBundleColumns,
  podCertificateRequestColumns,
  roleBindingColumns,
  roleColumns,
} from '../columns/access.ts';
import { SelfSubjectReview, TokenReview } from '../types/authentication.ts';
import {
  LocalSubjectAccessReview,
  SelfSubjectAccessReview,
  SelfSubjectRulesReview,
  SubjectAccessReview,
} from '../types/authorization.ts';
import { CertificateSigningRequest } from '../types/certificates.ts';
import { ClusterTrustBundle } from '../types/cluster-trust-bundle.ts';
import { PodCertificateRequest } from '../types/pod-certificate-request.ts';
import { ClusterRole, ClusterRoleBinding, Role, RoleBinding } from '../types/rbac.ts';
import { clusterScopedSelectableFields, defineResource, namespacedSelectableFields } from './defaults.ts';
import type { Resource } from '../resource.ts';

export const tokenReviews: Resource<TokenReview> = defineResource<TokenReview>({
  group: 'authentication.k8s.io',
  kind: 'TokenReview',
  plural: 'tokenreviews',
  namespaced: false,
  schema: TokenReview,
  verbs: ['create'],
  stored: false,
});

export const selfSubjectReviews: Resource<SelfSubjectReview> = defineResource<SelfSubjectReview>({
  group: 'authentication.k8s.io',
  kind: 'SelfSubjectReview',
  plural: 'selfsubjectreviews',
  namespaced: false,
  schema: SelfSubjectReview,
  verbs: ['create'],
  stored: false,
});

export const subjectAccessReviews: Resource<SubjectAccessReview> = defineResource<SubjectAccessReview>({
  group: 'authorization.k8s.io',
  kind: 'SubjectAccessReview',
  plural: 'subjectaccessreviews',
  namespaced: false,
  schema: SubjectAccessReview,
  verbs: ['create'],
  stored: false,
});

export const selfSubjectAccessReviews: Resource<SelfSubjectAccessReview> = defineResource<SelfSubjectAccessReview>({
  group: 'authorization.k8s.io',
  kind: 'SelfSubjectAccessReview',
  plural: 'selfsubjectaccessreviews',
  namespaced: false,
  schema: SelfSubjectAccessReview,
  verbs: ['create'],
  stored: false,
});

export const localSubjectAccessReviews: Resource<LocalSubjectAccessReview> = defineResource<LocalSubjectAccessReview>({
  group: 'authorization.k8s.io',
  kind: 'LocalSubjectAccessReview',
  plural: 'localsubjectaccessreviews',
  schema: LocalSubjectAccessReview,
  verbs: ['create'],
  stored: false,
});

export const selfSubjectRulesReviews: Resource<SelfSubjectRulesReview> = defineResource<SelfSubjectRulesReview>({
  group: 'authorization.k8s.io',
  kind: 'SelfSubjectRulesReview',
  plural: 'selfsubjectrulesreviews',
  namespaced: false,
  schema: SelfSubjectRulesReview,
  verbs: ['create'],
  stored: false,
});

export const certificateSigningRequests: Resource<CertificateSigningRequest> =
  defineResource<CertificateSigningRequest>({
    group: 'certificates.k8s.io',
    kind: 'CertificateSigningRequest',
    plural: 'certificatesigningrequests',
    shortNames: ['csr'],
    namespaced: false,
    schema: CertificateSigningRequest,
    subresources: ['status', 'approval'],
    columns: certificateSigningRequestColumns,
    selectableFields: { ...clusterScopedSelectableFields, 'spec.signerName': ({ spec }) => spec.signerName },
  });

export const clusterTrustBundles: Resource<ClusterTrustBundle> = defineResource<ClusterTrustBundle>({
  group: 'certificates.k8s.io',
  kind: 'ClusterTrustBundle',
  plural: 'clustertrustbundles',
  namespaced: false,
  schema: ClusterTrustBundle,
  columns: clusterTrustBundleColumns,
  selectableFields: { ...clusterScopedSelectableFields, 'spec.signerName': ({ spec }) => spec.signerName ?? '' },
});

export const podCertificateRequests: Resource<PodCertificateRequest> = defineResource<PodCertificateRequest>({
  group: 'certificates.k8s.io',
  kind: 'PodCertificateRequest',
  plural: 'podcertificaterequests',
  schema: PodCertificateRequest,
  columns: podCertificateRequestColumns,
  subresources: ['status'],
  selectableFields: {
    ...namespacedSelectableFields,
    'spec.nodeName': ({ spec }) => spec.nodeName,
    'spec.podName': ({ spec }) => spec.podName,
    'spec.signerName': ({ spec }) => spec.signerName,
  },
});

export const roles: Resource<Role> = defineResource<Role>({
  group: 'rbac.authorization.k8s.io',
  kind: 'Role',
  plural: 'roles',
  schema: Role,
  columns: roleColumns,
});

export const clusterRoles: Resource<ClusterRole> = defineResource<ClusterRole>({
  group: 'rbac.authorization.k8s.io',
  kind: 'ClusterRole',
  plural: 'clusterroles',
  namespaced: false,
  schema: ClusterRole,
  columns: roleColumns,
});

export const roleBindings: Resource<RoleBinding> = defineResource<RoleBinding>({
  group: 'rbac.authorization.k8s.io',
  kind: 'RoleBinding',
  plural: 'rolebindings',
  schema: RoleBinding,
  columns: roleBindingColumns,
});

export const clusterRoleBindings: Resource<ClusterRoleBinding> = defineResource<ClusterRoleBinding>({
  group: 'rbac.authorization.k8s.io',
  kind: 'ClusterRoleBinding',
  plural: 'clusterrolebindings',
  namespaced: false,
  schema: ClusterRoleBinding,
  columns: roleBindingColumns,
});
