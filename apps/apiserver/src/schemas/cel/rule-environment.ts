import type { ValidationRule } from '@wherry/api';
import { dynType, kubernetesEnvironment, optionalTypeOf, type CelType, type Environment } from '@wherry/cel';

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
