import { formatLabelSelector, type KubeObject } from '@wherry/apimachinery';
import { getCondition } from '../logic/upstream/conditions.ts';
import type { Column } from '../resource.ts';
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ParamKind,
  ValidatingAdmissionPolicy,
} from '../types/admission-policies.ts';
import type { CustomResourceDefinition } from '../types/apiextensions.ts';
import type { APIService } from '../types/apiregistration.ts';
import type { Lease } from '../types/coordination.ts';
import type { FlowSchema, PriorityLevelConfiguration } from '../types/flowcontrol.ts';
import { ageColumn, column, nameColumn, wideColumn } from './column.ts';

export const webhookColumns: readonly Column<KubeObject & { webhooks?: readonly unknown[] | undefined }>[] = [
  nameColumn,
  column('Webhooks', 'Number of webhooks.', ({ webhooks }) => webhooks?.length ?? 0, 'integer'),
  ageColumn,
];

export const validatingPolicyColumns: readonly Column<ValidatingAdmissionPolicy>[] = [
  nameColumn,
  column('Validations', 'Number of validations.', ({ spec }) => spec?.validations?.length ?? 0, 'integer'),
  column('ParamKind', 'Kind of the parameter objects.', ({ spec }) => formatParamKind(spec?.paramKind)),
  ageColumn,
];

export const mutatingPolicyColumns: readonly Column<MutatingAdmissionPolicy>[] = [
  nameColumn,
  column('Mutations', 'Number of mutations.', ({ spec }) => spec?.mutations?.length ?? 0, 'integer'),
  column('ParamKind', 'Kind of the parameter objects.', ({ spec }) => formatParamKind(spec?.paramKind)),
  ageColumn,
];

type AnyPolicyBinding = Pick<MutatingAdmissionPolicyBinding, 'metadata' | 'spec'>;

export const policyBindingColumns: readonly Column<AnyPolicyBinding>[] = [
  nameColumn,
  column('PolicyName', 'Name of the bound policy.', ({ spec }) => spec?.policyName ?? ''),
  column('ParamRef', 'Parameter objects for the policy.', formatParamRef),
  ageColumn,
];

export const flowSchemaColumns: readonly Column<FlowSchema>[] = [
  nameColumn,
  column(
    'PriorityLevel',
    'Priority level of the matching requests.',
    ({ spec }) => spec?.priorityLevelConfiguration?.name || '<none>',
  ),
  column(
    'MatchingPrecedence',
    'Flow schemas with lower numbers are matched first.',
    ({ spec }) => spec?.matchingPrecedence ?? 0,
  ),
  column(
    'DistinguisherMethod',
    'How requests are divided into flows.',
    ({ spec }) => spec?.distinguisherMethod?.type ?? '<none>',
  ),
  ageColumn,
  column('MissingPL', 'Whether the priority level is missing.', ({ status }) => {
    return status?.conditions?.find(({ type }) => type === 'Dangling')?.status || '?';
  }),
];

export const priorityLevelColumns: readonly Column<PriorityLevelConfiguration>[] = [
  nameColumn,
  column('Type', 'Type of the priority level: Exempt or Limited.', ({ spec }) => spec?.type ?? ''),
  column(
    'NominalConcurrencyShares',
    "Share of the server's concurrency.",
    ({ spec }) => spec?.limited?.nominalConcurrencyShares ?? '<none>',
  ),
  column('Queues', 'Number of queues.', ({ spec }) => queuingConfiguration(spec)?.queues ?? '<none>'),
  column(
    'HandSize',
    'Number of queues that each flow chooses from.',
    ({ spec }) => queuingConfiguration(spec)?.handSize ?? '<none>',
  ),
  column(
    'QueueLengthLimit',
    'Maximum number of requests in a queue.',
    ({ spec }) => queuingConfiguration(spec)?.queueLengthLimit ?? '<none>',
  ),
  ageColumn,
];

export const apiServiceColumns: readonly Column<APIService>[] = [
  nameColumn,
  column('Service', 'Service of the API server, or Local.', ({ spec }) =>
    spec?.service === undefined ? 'Local' : `${spec.service.namespace ?? ''}/${spec.service.name ?? ''}`,
  ),
  column('Available', 'Whether the API server is reachable.', ({ status }) => {
    const condition = getCondition(status?.conditions, 'Available');
    if (condition === undefined) return 'Unknown';
    return condition.status === 'True' ? 'True' : `${condition.status} (${condition.reason ?? ''})`;
  }),
  ageColumn,
];

function formatParamKind(kind: ParamKind | undefined): string {
  return kind === undefined ? '<unset>' : `${kind.apiVersion ?? ''}/${kind.kind ?? ''}`;
}

function formatParamRef({ spec }: AnyPolicyBinding): string {
  const reference = spec?.paramRef;
  if (reference?.name) return reference.namespace ? `${reference.namespace}/${reference.name}` : reference.name;
  return reference?.selector === undefined ? '<unset>' : formatLabelSelector(reference.selector);
}

function queuingConfiguration(spec: PriorityLevelConfiguration['spec'] | undefined) {
  return spec?.limited?.limitResponse?.queuing;
}

export const customResourceDefinitionColumns: readonly Column<CustomResourceDefinition>[] = [
  nameColumn,
  column('Scope', 'Cluster or Namespaced.', ({ spec }) => spec.scope),
  column('Versions', 'Versions that are served.', formatServedVersions),
  column('Created At', 'Time of creation.', ({ metadata }) => metadata.creationTimestamp ?? '', 'date'),
  wideColumn('Group', 'API group of the resource.', ({ spec }) => spec.group),
  wideColumn('Kind', 'Kind of the objects.', ({ spec }) => spec.names.kind),
  wideColumn('ShortNames', 'Short names of the resource.', ({ spec }) => spec.names.shortNames?.join(',') ?? ''),
  { ...wideColumn('Established', 'Whether the resource is served.', isEstablished), type: 'boolean' },
];

function formatServedVersions({ spec }: CustomResourceDefinition): string {
  const served = spec.versions.filter((version) => version.served);
  return served
    .map(({ name, storage }) => (storage ? `${name}(storage)` : name))
    .sort()
    .join(',');
}

function isEstablished({ status }: CustomResourceDefinition): boolean {
  return getCondition(status?.conditions, 'Established')?.status === 'True';
}

export const leaseColumns: readonly Column<Lease>[] = [
  nameColumn,
  column('Holder', 'Current holder of the lease.', (lease) => lease.spec.holderIdentity ?? ''),
  ageColumn,
];
