import type { ValidationRule } from '@wherry/api';
import type { Environment } from './language/environment.ts';
import { dynType, optionalTypeOf, type CelType } from './language/types.ts';
import { kubernetesEnvironment } from './libraries/index.ts';

/**
 * Returns the environment for the x-kubernetes-validations of a schema. `self` and `oldSelf` have the type of the
 * schema.
 */
export function ruleEnvironment(
  type: CelType,
  { optionalOldSelf }: Pick<ValidationRule, 'optionalOldSelf'>,
): Environment {
  return kubernetesEnvironment
    .extend()
    .variable('self', type)
    .variable('oldSelf', optionalOldSelf ? optionalTypeOf(type) : type);
}

/** Returns the environment for stored rules that earlier releases accepted without a type check. */
export function untypedRuleEnvironment(rule: ValidationRule): Environment {
  return ruleEnvironment(dynType, rule);
}
