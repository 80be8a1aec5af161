import {
  mutatingAdmissionPolicies,
  mutatingWebhookConfigurations,
  namespaces,
  validatingAdmissionPolicies,
  validatingWebhookConfigurations,
  type NamedRuleWithOperations,
} from '@wherry/api';
import { matchesLabelSelector, type KubeObject, type LabelSelector } from '@wherry/apimachinery';
import { matchesRule } from '@wherry/apiserver';
import type { ObjectRef } from '@wherry/diagnosis';
import { builtInResourceOf } from '../copy/decode-source.ts';
import type { Objects } from '../copy/objects.ts';
import { hasParameters } from '../copy/select-objects.ts';

/** A webhook, or an admission policy with parameters. Neither runs in the copy. */
export interface Webhook {
  readonly title: string;
  readonly rules?: readonly NamedRuleWithOperations[] | undefined;
  readonly namespaceSelector?: LabelSelector | undefined;
  readonly objectSelector?: LabelSelector | undefined;
  /** The Service without which all matching requests fail. */
  readonly needs?: ObjectRef | undefined;
}

export interface Write {
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly object: KubeObject;
  readonly subresource?: string;
}

export function findWebhooks(objects: Objects): Webhook[] {
  const configurations = [
    ...objects.list(mutatingWebhookConfigurations),
    ...objects.list(validatingWebhookConfigurations),
  ];
  const webhooks = configurations
    .flatMap((one) => one.webhooks ?? [])
    .map((webhook): Webhook => {
      const { service } = webhook.clientConfig;
      const needs = service && webhook.failurePolicy !== 'Ignore' ? { kind: 'Service', ...service } : undefined;
      return { ...webhook, title: `the webhook ${webhook.name}`, needs };
    });
  const policies = [...objects.list(mutatingAdmissionPolicies), ...objects.list(validatingAdmissionPolicies)]
    .filter(hasParameters)
    .map(({ metadata, spec }): Webhook => {
      const title = `the parameters of the admission policy ${metadata.name}`;
      return { ...spec?.matchConstraints, title, rules: spec?.matchConstraints?.resourceRules };
    });
  return [...webhooks, ...policies];
}

/** Whether a webhook may get a request. Its match conditions are not evaluated. */
export function intercepts(
  webhook: Webhook,
  { operation, object, subresource = '' }: Write,
  objects: Objects,
): boolean {
  const { rules = [], namespaceSelector = {}, objectSelector = {} } = webhook;
  const { name, namespace, labels } = object.metadata;
  const resource = builtInResourceOf(object);
  return (
    resource !== undefined &&
    rules.some((rule) => matchesRule(rule, { operation, subresource, name }, { resource })) &&
    matchesLabelSelector(objectSelector, subresource ? undefined : labels) &&
    matchesLabelSelector(namespaceSelector, objects.get(namespaces, namespace)?.metadata.labels)
  );
}
