import type { CustomResourceDefinition, ResourceRules } from '@wherry/api';
import type { FieldError, KubeObject } from '@wherry/apimachinery';
import { definitionWarnings } from './warnings.ts';

/** The validation code. It needs the CEL and regular expression engines, so it is loaded with the first definition. */
let validation: typeof import('./validate.ts') | undefined;

/** Loads the validation code and checks the schemas of a definition in slices. Call this before validating it. */
export async function prepareDefinitionValidation(object: KubeObject | undefined): Promise<void> {
  validation ??= await import('./validate.ts');
  const { precheckSchemas } = await import('./precheck.ts');
  if (object !== undefined) await precheckSchemas(object as CustomResourceDefinition);
}

/** Defaults and validation of CustomResourceDefinitions. Call `prepareDefinitionValidation` first. */
export const definitionRules: ResourceRules = {
  applyDefaults(object: KubeObject): void {
    const { spec } = object as CustomResourceDefinition;
    const { names } = spec;
    names.singular ||= names.kind === '' ? undefined : names.kind.toLowerCase();
    names.listKind ||= names.kind === '' ? undefined : `${names.kind}List`;
    spec.conversion ??= { strategy: 'None' };
    const service = spec.conversion.webhook?.clientConfig?.service;
    if (service) service.port ??= 443;
    // Upstream does not store the default value.
    if (spec.preserveUnknownFields === false) delete spec.preserveUnknownFields;
  },
  validateCreate: (object) => loaded().validateDefinition(object as CustomResourceDefinition),
  validateUpdate: (object, old) =>
    loaded().validateDefinitionUpdate(object as CustomResourceDefinition, old as CustomResourceDefinition),
  validateStatusUpdate: (object): FieldError[] => loaded().validateDefinitionStatus(object as CustomResourceDefinition),
  warningsAbout: (object, old) =>
    definitionWarnings(object as CustomResourceDefinition, old as CustomResourceDefinition | undefined),
};

function loaded() {
  if (validation === undefined) throw new Error('the rules of CustomResourceDefinitions are not loaded');
  return validation;
}
