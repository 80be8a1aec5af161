import type {
  CustomResourceDefinition,
  CustomResourceDefinitionNames,
  CustomResourceDefinitionSpec,
  CustomResourceDefinitionVersion,
} from '@wherry/api';
import { validateImmutable } from '@wherry/api/validation';
import {
  deepEqual,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  firstFieldErrors,
  getOwn,
  isDns1035Label,
  isDns1123Subdomain,
  maxFieldErrors,
  type FieldError,
} from '@wherry/apimachinery';
import { isConditionTrue } from './conditions.ts';
import { printerColumnErrors, scaleSubresourceErrors, selectableFieldErrors } from './path-rules.ts';
import { schemaErrors, type SchemaWithPath } from './schema-rules.ts';

const approval = 'api-approved.kubernetes.io';

/** Validates a new definition. Returns errors with upstream's messages. */
export function validateDefinition(definition: CustomResourceDefinition): FieldError[] {
  const { metadata, spec } = definition;
  const errors: FieldError[] = [];
  for (const field of metadata.generateName ? (['generateName', 'name'] as const) : (['name'] as const)) {
    if (metadata[field] !== `${spec.names.plural}.${spec.group}`)
      errors.push(fieldInvalid(`metadata.${field}`, metadata[field], 'must be spec.names.plural+"."+spec.group'));
  }
  errors.push(...specErrors(spec), ...approvalErrors(definition));
  if (spec.preserveUnknownFields === true) {
    const detail =
      'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead';
    errors.push(fieldInvalid('spec.preserveUnknownFields', true, detail));
  }
  return errors;
}

export function validateDefinitionUpdate(
  definition: CustomResourceDefinition,
  old: CustomResourceDefinition,
): FieldError[] {
  const { spec } = definition;
  const errors = specErrors(spec, old.spec.versions);
  // Before a definition is established, no object is stored under its names.
  if (isConditionTrue(old, 'Established')) {
    errors.push(...validateImmutable(spec.scope, old.spec.scope, 'spec.scope'));
    errors.push(...validateImmutable(spec.names.kind, old.spec.names.kind, 'spec.names.kind'));
  }
  errors.push(...validateImmutable(spec.group, old.spec.group, 'spec.group'));
  errors.push(...validateImmutable(spec.names.plural, old.spec.names.plural, 'spec.names.plural'));
  if (spec.preserveUnknownFields === true && old.spec.preserveUnknownFields !== true) {
    const detail =
      'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead';
    errors.push(fieldInvalid('spec.preserveUnknownFields', true, detail));
  }
  return [...errors, ...validateDefinitionStatus(definition), ...storedVersionsErrors(definition)];
}

export function validateDefinitionStatus({ status }: CustomResourceDefinition): FieldError[] {
  return status?.acceptedNames ? namesErrors(status.acceptedNames, 'status.acceptedNames') : [];
}

function storedVersionsErrors({ spec, status }: CustomResourceDefinition): FieldError[] {
  const errors: FieldError[] = [];
  const stored = status?.storedVersions ?? [];
  if (stored.length === 0)
    errors.push(fieldInvalid('status.storedVersions', stored, 'must have at least one stored version'));
  const names = new Set(spec.versions.map(({ name }) => name));
  for (const [i, name] of stored.entries()) {
    if (!names.has(name) && errors.length <= maxFieldErrors)
      errors.push(fieldInvalid(`status.storedVersions[${i}]`, name, 'must appear in spec.versions'));
  }
  const storage = spec.versions.find((version) => version.storage)?.name;
  if (storage !== undefined && stored.length > 0 && !stored.includes(storage))
    errors.push(fieldInvalid('status.storedVersions', stored, `must have the storage version ${storage}`));
  return errors;
}

function specErrors(
  spec: CustomResourceDefinitionSpec,
  old: readonly CustomResourceDefinitionVersion[] = [],
): FieldError[] {
  const errors: FieldError[] = [];
  if (spec.group === '') errors.push(fieldRequired('spec.group'));
  else {
    const messages = isDns1123Subdomain(spec.group);
    if (messages.length > 0) errors.push(fieldInvalid('spec.group', spec.group, messages.join(',')));
    else if (!spec.group.includes('.'))
      errors.push(fieldInvalid('spec.group', spec.group, 'should be a domain with at least one dot'));
  }
  if (spec.scope === '') errors.push(fieldRequired('spec.scope'));
  else if (spec.scope !== 'Cluster' && spec.scope !== 'Namespaced')
    errors.push(fieldNotSupported('spec.scope', spec.scope, ['Cluster', 'Namespaced']));
  errors.push(...versionsErrors(spec.versions, old));
  for (const name of ['plural', 'singular', 'kind', 'listKind'] as const)
    if (!spec.names[name]) errors.push(fieldRequired(`spec.names.${name}`));
  errors.push(...namesErrors(spec.names, 'spec.names'));
  errors.push(...conversionErrors(spec));
  return errors;
}

function versionsErrors(
  versions: readonly CustomResourceDefinitionVersion[],
  old: readonly CustomResourceDefinitionVersion[],
): FieldError[] {
  const errors: FieldError[] = [];
  for (const [i, version] of versions.entries()) {
    if (errors.length > maxFieldErrors) return errors;
    const messages = isDns1035Label(version.name);
    if (messages.length > 0) errors.push(fieldInvalid(`spec.versions[${i}].name`, version.name, messages.join(',')));
    errors.push(...deprecationErrors(version, `spec.versions[${i}]`));
    if (version.schema?.openAPIV3Schema === undefined)
      errors.push(fieldRequired(`spec.versions[${i}].schema.openAPIV3Schema`, 'schemas are required'));
  }
  if (new Set(versions.map(({ name }) => name)).size !== versions.length)
    errors.push(fieldInvalid('spec.versions', versions, 'must contain unique version names'));
  if (versions.filter(({ storage }) => storage).length !== 1)
    errors.push(fieldInvalid('spec.versions', versions, 'must have exactly one version marked as storage version'));
  return firstFieldErrors(errors, contentErrors(versions, old));
}

/**
 * Returns the schemas to check. A schema that all versions share is checked once, under the path that upstream reports.
 */
export function definitionSchemas(
  versions: readonly CustomResourceDefinitionVersion[],
  old: readonly CustomResourceDefinitionVersion[] = [],
): SchemaWithPath[] {
  const areSame = versions.every(({ schema }) => deepEqual(schema, versions[0]!.schema));
  const oldSchemas = new Map(old.map(({ name, schema }) => [name, schema]));
  return (areSame ? versions.slice(0, 1) : versions).flatMap(({ name, schema, subresources }, i) => {
    const props = schema?.openAPIV3Schema;
    const path = areSame ? 'spec.validation' : `spec.versions[${i}].schema`;
    if (props === undefined) return [];
    const before = oldSchemas.get(name);
    return [
      {
        props,
        path: `${path}.openAPIV3Schema`,
        hasStatus: subresources?.status !== undefined,
        isStored: before !== undefined && deepEqual(schema, before),
      },
    ];
  });
}

/**
 * Validates the parts of all versions. A part that is the same in all versions is checked once. As in upstream, its
 * errors have the path of a field that all versions share.
 */
function contentErrors(
  versions: readonly CustomResourceDefinitionVersion[],
  old: readonly CustomResourceDefinitionVersion[],
): FieldError[] {
  const errors: FieldError[] = [];
  const [first] = versions;
  if (first === undefined) return errors;
  const same = (part: (version: CustomResourceDefinitionVersion) => unknown) =>
    versions.every((version) => deepEqual(part(version), part(first)));
  const each = (
    part: (version: CustomResourceDefinitionVersion) => unknown,
    common: string,
    own: string,
    validate: (version: CustomResourceDefinitionVersion, path: string) => FieldError[],
  ) => {
    if (same(part)) errors.push(...validate(first, common));
    else
      errors.push(
        ...firstFieldErrors(versions.values().flatMap((version, i) => validate(version, `spec.versions[${i}].${own}`))),
      );
  };
  errors.push(...firstFieldErrors(definitionSchemas(versions, old).values().flatMap(schemaErrors)));
  each(
    (version) => version.subresources,
    'spec.subresources',
    'subresources',
    ({ subresources }, path) => scaleSubresourceErrors(subresources?.scale, `${path}.scale`),
  );
  each(
    (version) => version.additionalPrinterColumns,
    'spec.additionalPrinterColumns',
    'additionalPrinterColumns',
    ({ additionalPrinterColumns }, path) => printerColumnErrors(additionalPrinterColumns ?? [], path),
  );
  each(
    (version) => version.selectableFields,
    'spec.selectableFields',
    'selectableFields',
    (version, path) => selectableFieldErrors(version.selectableFields ?? [], version.schema?.openAPIV3Schema, path),
  );
  return errors;
}

function deprecationErrors({ deprecated, deprecationWarning: text }: CustomResourceDefinitionVersion, path: string) {
  const errors: FieldError[] = [];
  if (text === undefined) return errors;
  const field = `${path}.deprecationWarning`;
  if (deprecated !== true) errors.push(fieldInvalid(field, text, 'can only be set for deprecated versions'));
  if (text.length > 256) errors.push(fieldInvalid(field, text, 'must be <= 256 characters long'));
  if (text === '') errors.push(fieldInvalid(field, text, 'must not be empty if specified'));
  if (/[\p{Cc}\p{Cf}]/u.test(text))
    errors.push(fieldInvalid(field, text, 'must only contain printable UTF-8 characters'));
  return errors;
}

function conversionErrors({ conversion }: CustomResourceDefinitionSpec): FieldError[] {
  const errors: FieldError[] = [];
  const { strategy, webhook } = conversion ?? { strategy: 'None' };
  if (strategy === '') errors.push(fieldRequired('spec.conversion.strategy'));
  else if (strategy !== 'None' && strategy !== 'Webhook')
    errors.push(fieldNotSupported('spec.conversion.strategy', strategy, ['None', 'Webhook']));
  if (strategy !== 'Webhook' && webhook !== undefined) {
    if (webhook.clientConfig)
      errors.push(
        fieldForbidden('spec.conversion.webhookClientConfig', 'should not be set when strategy is not set to Webhook'),
      );
    if (webhook.conversionReviewVersions.length > 0)
      errors.push(
        fieldForbidden(
          'spec.conversion.conversionReviewVersions',
          'should not be set when strategy is not set to Webhook',
        ),
      );
  }
  if (strategy === 'Webhook') {
    if (webhook?.clientConfig === undefined)
      errors.push(fieldRequired('spec.conversion.webhookClientConfig', 'required when strategy is set to Webhook'));
    if ((webhook?.conversionReviewVersions.length ?? 0) === 0)
      errors.push(fieldRequired('spec.conversion.conversionReviewVersions'));
  }
  return errors;
}

/** Checks that a definition in a group of the Kubernetes project has an annotation with the approval of its API. */
function approvalErrors({ metadata, spec }: CustomResourceDefinition): FieldError[] {
  if (!/(^|\.)(k8s|kubernetes)\.io$/.test(spec.group)) return [];
  const field = `metadata.annotations[${approval}]`;
  const value = getOwn(metadata.annotations, approval);
  const see = 'see https://github.com/kubernetes/enhancements/pull/1111';
  if (value === undefined || value === '')
    return [fieldRequired(field, `protected groups must have approval annotation "${approval}", ${see}`)];
  if (value.startsWith('unapproved') || URL.canParse(value)) return [];
  const detail = `protected groups must have approval annotation "${approval}" with either a URL or a reason starting with "unapproved", ${see}`;
  return [fieldInvalid(field, value, detail)];
}

function namesErrors(names: CustomResourceDefinitionNames, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const check = (value: string | undefined, field: string, mixedCase = false) => {
    if (errors.length > maxFieldErrors) return;
    // An empty name is reported as a missing one, except in a list.
    if (value === undefined || (value === '' && !field.endsWith(']'))) return;
    const messages = isDns1035Label(mixedCase ? value.toLowerCase() : value);
    const prefix = mixedCase ? 'may have mixed case, but should otherwise match: ' : '';
    if (messages.length > 0) errors.push(fieldInvalid(`${path}.${field}`, value, prefix + messages.join(',')));
  };
  check(names.plural, 'plural');
  check(names.singular, 'singular');
  check(names.kind, 'kind', true);
  check(names.listKind, 'listKind', true);
  for (const [i, name] of (names.shortNames ?? []).entries()) check(name, `shortNames[${i}]`);
  if (names.kind && names.kind === names.listKind)
    errors.push(fieldInvalid(`${path}.listKind`, names.listKind, 'kind and listKind may not be the same'));
  for (const [i, name] of (names.categories ?? []).entries()) check(name, `categories[${i}]`);
  return errors;
}
