import type { CustomResourceSubresourceScale, JSONSchemaProps, ResourceRules } from '@wherry/api';
import { fieldInvalid, type FieldError, type KubeObject } from '@wherry/apimachinery';
import { evaluateValidationRules, compileValidationRules, type RuleFinder } from './cel/rules.ts';
import { compileDefaults, type Defaulter } from './defaulting.ts';
import { scaleFieldErrors } from './scale-rules.ts';
import { absent, compileValidator, type ValueCheck } from './validator.ts';

/**
 * Returns the defaults and the validation of one version of a custom resource. They are compiled at their first use,
 * because a definition can have a megabyte and many versions that are never used.
 */
export function customResourceRules(
  load: () => JSONSchemaProps | undefined,
  scale?: CustomResourceSubresourceScale,
): ResourceRules {
  let checks: Checks | undefined;
  const compiled = (): Checks => (checks ??= compileChecks(withoutMetadata(load())));
  let applyDefaults: Defaulter | undefined;
  const validate = (object: KubeObject, old: unknown): FieldError[] => {
    const errors = schemaErrors(compiled().schema, object, old);
    return scale === undefined ? errors : [...errors, ...scaleFieldErrors(object, scale)];
  };
  return {
    applyDefaults: (object) => (applyDefaults ??= compileDefaults(withoutMetadata(load())))(object),
    validateCreate: (object) => validate(object, absent),
    validateUpdate: validate,
    validateStatusUpdate: validate,
    evaluateExpressions: (object, old, errors) => evaluateExpressions(compiled(), object, old ?? absent, errors),
  };
}

interface Checks {
  schema: ValueCheck;
  rules: RuleFinder | undefined;
}

function compileChecks(schema: JSONSchemaProps | undefined): Checks {
  return { schema: compileValidator(schema), rules: schema && compileValidationRules(schema) };
}

/**
 * Returns the schema without its rules for metadata, except those for `name` and `generateName`. All other metadata is
 * validated as in built-in kinds.
 */
function withoutMetadata(props: JSONSchemaProps | undefined): JSONSchemaProps | undefined {
  if (props?.properties?.['metadata'] === undefined) return props;
  const { name, generateName } = props.properties['metadata'].properties ?? {};
  const metadata = {
    properties: { ...(name ? { name } : {}), ...(generateName ? { generateName } : {}) },
  };
  return { ...props, properties: { ...props.properties, metadata } };
}

/** Types of errors that prevent the evaluation of an object's CEL rules. */
const blocking: ReadonlySet<FieldError['type']> = new Set<FieldError['type']>([
  'FieldValueNotSupported',
  'FieldValueRequired',
  'FieldValueTooLong',
  'FieldValueTooMany',
  'FieldValueTypeInvalid',
]);

/** Evaluates the x-kubernetes-validations of an object. Returns a promise only if there are any. */
function evaluateExpressions(
  { rules }: Checks,
  object: KubeObject,
  old: unknown,
  errors: FieldError[],
): Promise<void> | undefined {
  if (rules === undefined) return undefined;
  if (!errors.some(({ type }) => blocking.has(type))) return evaluateValidationRules(rules, object, old, errors);
  const detail =
    'some validation rules were not checked because the object was invalid; correct the existing errors to complete validation';
  errors.push(fieldInvalid('<nil>', null, detail));
  return undefined;
}

/**
 * Validates an object with its schema. After an update, only the errors of changed values are returned.
 */
function schemaErrors(check: ValueCheck, object: KubeObject, old: unknown): FieldError[] {
  const errors: FieldError[] = [];
  check(object, old, '', errors);
  return errors;
}
