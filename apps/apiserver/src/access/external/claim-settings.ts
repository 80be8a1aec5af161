import { validateDomainPrefixedPath } from '@wherry/api/validation';
import { fieldDuplicate, fieldInvalid, fieldRequired, type FieldError } from '@wherry/apimachinery';
import type { JwtIssuer } from '../authentication/jwt-issuer.ts';
import type { JwtAuthenticator, PrefixedMapping } from './authentication-schema.ts';
import { compileConfigured, type ConfiguredExpression } from './expressions.ts';

type ClaimSettings = Pick<
  JwtIssuer,
  'username' | 'groups' | 'uid' | 'extra' | 'requiredClaims' | 'claimRules' | 'userRules'
>;
type Mapping = { readonly claim: string; readonly prefix: string } | ConfiguredExpression;
type Rule = { readonly expression: ConfiguredExpression; readonly message: string };

const bothSet = "claim and expression can't both be set";
const noneSet = 'claim or expression is required';
const emailNotVerified =
  'claims.email_verified must be used in claimMappings.username.expression or claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used in claimMappings.username.expression';

/**
 * Compiles the claim mappings and validation rules of an issuer, and adds their mistakes to `errors`. Returns undefined
 * if there is no valid mapping for the username.
 */
export function readClaimSettings(
  authenticator: JwtAuthenticator,
  path: string,
  errors: FieldError[],
): ClaimSettings | undefined {
  const { claimValidationRules = [], claimMappings: mappings, userValidationRules = [] } = authenticator;
  const claimRules = readClaimRules(claimValidationRules, `${path}.claimValidationRules`, errors);
  const requiredClaims = claimValidationRules.flatMap(({ claim, requiredValue }) =>
    claim === '' ? [] : [[claim, requiredValue] as const],
  );
  const field = `${path}.claimMappings`;
  if (mappings.username.claim === '' && mappings.username.expression === '')
    errors.push(fieldRequired(`${field}.username`, noneSet));
  const username = readMapping(mappings.username, `${field}.username`, errors);
  const groups = readMapping(mappings.groups, `${field}.groups`, errors);
  // The UID has no prefix.
  const uid = readMapping(
    { ...mappings.uid, ...(mappings.uid.claim !== '' && { prefix: '' }) },
    `${field}.uid`,
    errors,
  );
  const extra = readExtra(mappings.extra ?? [], `${field}.extra`, errors);
  if (username !== undefined && 'selects' in username && username.selects('claims', 'email')) {
    const expressions = [
      username,
      ...claimRules.map(({ expression }) => expression),
      ...extra.map(([, value]) => value),
    ];
    if (!expressions.some(({ selects }) => selects('claims', 'email_verified')))
      errors.push(fieldInvalid(`${field}.username.expression`, username.text, emailNotVerified));
  }
  const userRules = readUserRules(userValidationRules, `${path}.userValidationRules`, errors);
  return username && { username, groups, uid, extra, requiredClaims, claimRules, userRules };
}

function readMapping(
  { claim, prefix, expression }: PrefixedMapping,
  path: string,
  errors: FieldError[],
): Mapping | undefined {
  if (claim !== '' && expression !== '') errors.push(fieldInvalid(path, '', bothSet));
  else if (expression !== '') {
    if (prefix !== undefined)
      errors.push(fieldInvalid(`${path}.prefix`, prefix, 'may not be specified when expression is set'));
    return compileConfigured(
      expression,
      { field: `${path}.expression`, variable: 'claims', isCondition: false },
      errors,
    );
  } else if (claim !== '') {
    if (prefix !== undefined) return { claim, prefix };
    const detail = 'prefix is required when claim is set. It can be set to an empty string to disable prefixing';
    errors.push(fieldRequired(`${path}.prefix`, detail));
  }
  return undefined;
}

function readExtra(
  mappings: readonly { key: string; valueExpression: string }[],
  path: string,
  errors: FieldError[],
): (readonly [string, ConfiguredExpression])[] {
  return mappings.flatMap(({ key, valueExpression }, index) => {
    const keyField = `${path}[${index}].key`;
    const field = `${path}[${index}].valueExpression`;
    errors.push(...(key === '' ? [fieldRequired(keyField)] : validateDomainPrefixedPath(key, keyField)));
    if (key !== key.toLowerCase()) errors.push(fieldInvalid(keyField, key, 'must be lowercase'));
    if (/^([^/]*\.)?(k8s|kubernetes)\.io\//.test(key))
      errors.push(
        fieldInvalid(keyField, key, 'k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use'),
      );
    if (mappings.findIndex((other) => other.key === key) < index) errors.push(fieldDuplicate(keyField, key));
    else if (valueExpression === '') errors.push(fieldRequired(field));
    else {
      const value = compileConfigured(valueExpression, { field, variable: 'claims', isCondition: false }, errors);
      if (value !== undefined) return [[key, value] as const];
    }
    return [];
  });
}

/** Validates all rules, and returns those that have an expression. */
function readClaimRules(
  rules: NonNullable<JwtAuthenticator['claimValidationRules']>,
  path: string,
  errors: FieldError[],
): Rule[] {
  return rules.flatMap(({ claim, requiredValue, expression, message }, index) => {
    const field = `${path}[${index}]`;
    if (claim !== '' && expression !== '') errors.push(fieldInvalid(field, claim, bothSet));
    else if (claim !== '') {
      if (message !== '')
        errors.push(fieldInvalid(`${field}.message`, message, 'may not be specified when claim is set'));
      if (rules.findIndex((other) => other.claim === claim) < index)
        errors.push(fieldDuplicate(`${field}.claim`, claim));
    } else if (expression !== '') {
      if (requiredValue !== '')
        errors.push(
          fieldInvalid(`${field}.requiredValue`, requiredValue, 'may not be specified when expression is set'),
        );
      return readRule(rules, index, { path, variable: 'claims' }, errors);
    } else errors.push(fieldRequired(field, noneSet));
    return [];
  });
}

type RuleTexts = readonly { readonly expression: string; readonly message: string }[];

function readUserRules(rules: RuleTexts, path: string, errors: FieldError[]): Rule[] {
  return rules.flatMap((_, index) => readRule(rules, index, { path, variable: 'user' }, errors));
}

/** Compiles one rule of a list. The result is empty if the rule is invalid. */
function readRule(
  rules: RuleTexts,
  index: number,
  { path, variable }: { path: string; variable: 'claims' | 'user' },
  errors: FieldError[],
): Rule[] {
  const { expression: text, message } = rules[index]!;
  const field = `${path}[${index}].expression`;
  if (text === '') errors.push(fieldRequired(field));
  else if (rules.findIndex((other) => other.expression === text) < index) errors.push(fieldDuplicate(field, text));
  else {
    const expression = compileConfigured(text, { field, variable, isCondition: true }, errors);
    if (expression !== undefined) return [{ expression, message }];
  }
  return [];
}
