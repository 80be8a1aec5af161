import { formatLabels, type KubeObject } from '@wherry/apimachinery';
import { humanDuration } from '@wherry/basics/duration';
import type { Column } from '../resource.ts';
import type { CertificateSigningRequest } from '../types/certificates.ts';
import type { ClusterTrustBundle } from '../types/cluster-trust-bundle.ts';
import type { PodCertificateRequest } from '../types/pod-certificate-request.ts';
import type { RoleBinding, Subject } from '../types/rbac.ts';
import { ageColumn, column, nameColumn, wideColumn } from './column.ts';

const createdAt = (object: KubeObject): string => object.metadata.creationTimestamp ?? '<unknown>';

export const roleColumns: readonly Column<KubeObject>[] = [
  nameColumn,
  column('Created At', 'Time of creation.', createdAt, 'date'),
];

type AnyRoleBinding = Pick<RoleBinding, 'metadata' | 'roleRef' | 'subjects'>;

export const roleBindingColumns: readonly Column<AnyRoleBinding>[] = [
  nameColumn,
  column('Role', 'Granted role.', ({ roleRef }) => `${roleRef.kind}/${roleRef.name}`),
  ageColumn,
  wideColumn('Users', 'Users who have the role.', (binding) => formatSubjectNames(binding, 'User')),
  wideColumn('Groups', 'Groups that have the role.', (binding) => formatSubjectNames(binding, 'Group')),
  wideColumn('ServiceAccounts', 'Service accounts that have the role.', (binding) =>
    formatSubjectNames(binding, 'ServiceAccount', (subject) => `${subject.namespace ?? ''}/${subject.name}`),
  ),
];

function formatSubjectNames(
  { subjects }: AnyRoleBinding,
  kind: string,
  format = (subject: Subject): string => subject.name,
): string {
  return (subjects ?? [])
    .filter((subject) => subject.kind === kind)
    .map(format)
    .join(', ');
}

export const certificateSigningRequestColumns: readonly Column<CertificateSigningRequest>[] = [
  nameColumn,
  ageColumn,
  column('SignerName', 'Name of the signer.', ({ spec }) => spec.signerName || '<none>'),
  column('Requestor', 'User who created the request.', ({ spec }) => spec.username ?? ''),
  column('RequestedDuration', 'Requested duration of the certificate.', ({ spec }) =>
    spec.expirationSeconds === undefined ? '<none>' : humanDuration(spec.expirationSeconds * 1000),
  ),
  column('Condition', 'State of the request.', formatCsrCondition),
];

function formatCsrCondition({ status }: CertificateSigningRequest): string {
  const has = (type: string): boolean => (status?.conditions ?? []).some((item) => item.type === type);
  const states = [['Denied', 'Approved'].find(has) ?? 'Pending'];
  if (has('Failed')) states.push('Failed');
  if (status?.certificate) states.push('Issued');
  return states.join(',');
}

export const clusterTrustBundleColumns: readonly Column<ClusterTrustBundle>[] = [
  nameColumn,
  column('SignerName', 'Name of the signer.', ({ spec }) => spec.signerName || '<none>'),
];

export const podCertificateRequestColumns: readonly Column<PodCertificateRequest>[] = [
  nameColumn,
  column('PodName', 'Pod that gets the certificate.', ({ spec }) => spec.podName),
  column('ServiceAccountName', 'Service account of the pod.', ({ spec }) => spec.serviceAccountName),
  column('NodeName', 'Node of the pod.', ({ spec }) => spec.nodeName),
  column('SignerName', 'Name of the signer.', ({ spec }) => spec.signerName),
  column('State', 'Answer of the signer.', ({ status }) => status?.conditions?.[0]?.type ?? 'Pending'),
  column('UnverifiedUserAnnotations', 'Values of the pod for the signer.', ({ spec }) =>
    formatLabels(spec.unverifiedUserAnnotations),
  ),
];
