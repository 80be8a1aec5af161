import {
  apiServiceColumns,
  customResourceDefinitionColumns,
  flowSchemaColumns,
  leaseColumns,
  mutatingPolicyColumns,
  policyBindingColumns,
  priorityLevelColumns,
  validatingPolicyColumns,
  webhookColumns,
} from '../columns/apiserver.ts';
import { eventsV1Columns } from '../columns/event.ts';
import {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '../types/admission-policies.ts';
import { MutatingWebhookConfiguration, ValidatingWebhookConfiguration } from '../types/admission-webhooks.ts';
import { CustomResourceDefinition } from '../types/apiextensions.ts';
import { APIService } from '../types/apiregistration.ts';
import { Lease } from '../types/coordination.ts';
import { EventsV1Event } from '../types/events.ts';
import { FlowSchema, PriorityLevelConfiguration } from '../types/flowcontrol.ts';
import { defineResource, namespacedSelectableFields } from './defaults.ts';
import type { Resource } from '../resource.ts';

export const mutatingWebhookConfigurations: Resource<MutatingWebhookConfiguration> =
  defineResource<MutatingWebhookConfiguration>({
    group: 'admissionregistration.k8s.io',
    kind: 'MutatingWebhookConfiguration',
    plural: 'mutatingwebhookconfigurations',
    categories: ['api-extensions'],
    namespaced: false,
    schema: MutatingWebhookConfiguration,
    columns: webhookColumns,
  });

export const validatingWebhookConfigurations: Resource<ValidatingWebhookConfiguration> =
  defineResource<ValidatingWebhookConfiguration>({
    group: 'admissionregistration.k8s.io',
    kind: 'ValidatingWebhookConfiguration',
    plural: 'validatingwebhookconfigurations',
    categories: ['api-extensions'],
    namespaced: false,
    schema: ValidatingWebhookConfiguration,
    columns: webhookColumns,
  });

export const validatingAdmissionPolicies: Resource<ValidatingAdmissionPolicy> =
  defineResource<ValidatingAdmissionPolicy>({
    group: 'admissionregistration.k8s.io',
    kind: 'ValidatingAdmissionPolicy',
    plural: 'validatingadmissionpolicies',
    categories: ['api-extensions'],
    namespaced: false,
    schema: ValidatingAdmissionPolicy,
    subresources: ['status'],
    columns: validatingPolicyColumns,
  });

export const validatingAdmissionPolicyBindings: Resource<ValidatingAdmissionPolicyBinding> =
  defineResource<ValidatingAdmissionPolicyBinding>({
    group: 'admissionregistration.k8s.io',
    kind: 'ValidatingAdmissionPolicyBinding',
    plural: 'validatingadmissionpolicybindings',
    categories: ['api-extensions'],
    namespaced: false,
    schema: ValidatingAdmissionPolicyBinding,
    columns: policyBindingColumns,
  });

export const mutatingAdmissionPolicies: Resource<MutatingAdmissionPolicy> = defineResource<MutatingAdmissionPolicy>({
  group: 'admissionregistration.k8s.io',
  kind: 'MutatingAdmissionPolicy',
  plural: 'mutatingadmissionpolicies',
  categories: ['api-extensions'],
  namespaced: false,
  schema: MutatingAdmissionPolicy,
  columns: mutatingPolicyColumns,
});

export const mutatingAdmissionPolicyBindings: Resource<MutatingAdmissionPolicyBinding> =
  defineResource<MutatingAdmissionPolicyBinding>({
    group: 'admissionregistration.k8s.io',
    kind: 'MutatingAdmissionPolicyBinding',
    plural: 'mutatingadmissionpolicybindings',
    categories: ['api-extensions'],
    namespaced: false,
    schema: MutatingAdmissionPolicyBinding,
    columns: policyBindingColumns,
  });

export const customResourceDefinitions: Resource<CustomResourceDefinition> = defineResource<CustomResourceDefinition>({
  group: 'apiextensions.k8s.io',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  shortNames: ['crd', 'crds'],
  categories: ['api-extensions'],
  namespaced: false,
  schema: CustomResourceDefinition,
  subresources: ['status'],
  columns: customResourceDefinitionColumns,
});

export const apiServices: Resource<APIService> = defineResource<APIService>({
  group: 'apiregistration.k8s.io',
  kind: 'APIService',
  plural: 'apiservices',
  categories: ['api-extensions'],
  namespaced: false,
  schema: APIService,
  subresources: ['status'],
  columns: apiServiceColumns,
});

export const flowSchemas: Resource<FlowSchema> = defineResource<FlowSchema>({
  group: 'flowcontrol.apiserver.k8s.io',
  kind: 'FlowSchema',
  plural: 'flowschemas',
  namespaced: false,
  schema: FlowSchema,
  subresources: ['status'],
  columns: flowSchemaColumns,
});

export const priorityLevelConfigurations: Resource<PriorityLevelConfiguration> =
  defineResource<PriorityLevelConfiguration>({
    group: 'flowcontrol.apiserver.k8s.io',
    kind: 'PriorityLevelConfiguration',
    plural: 'prioritylevelconfigurations',
    namespaced: false,
    schema: PriorityLevelConfiguration,
    subresources: ['status'],
    columns: priorityLevelColumns,
  });

export const leases: Resource<Lease> = defineResource<Lease>({
  group: 'coordination.k8s.io',
  kind: 'Lease',
  plural: 'leases',
  schema: Lease,
  columns: leaseColumns,
});

export const eventsV1: Resource<EventsV1Event> = defineResource<EventsV1Event>({
  group: 'events.k8s.io',
  kind: 'Event',
  plural: 'events',
  shortNames: ['ev'],
  schema: EventsV1Event,
  columns: eventsV1Columns,
  storage: 'events',
  selectableFields: {
    ...namespacedSelectableFields,
    'regarding.kind': (event) => event.regarding?.kind ?? '',
    'regarding.namespace': (event) => event.regarding?.namespace ?? '',
    'regarding.name': (event) => event.regarding?.name ?? '',
    'regarding.uid': (event) => event.regarding?.uid ?? '',
    'regarding.apiVersion': (event) => event.regarding?.apiVersion ?? '',
    'regarding.resourceVersion': (event) => event.regarding?.resourceVersion ?? '',
    'regarding.fieldPath': (event) => event.regarding?.fieldPath ?? '',
    reason: (event) => event.reason ?? '',
    reportingController: (event) => event.reportingController ?? '',
    type: (event) => event.type ?? '',
  },
});
