import {
  any,
  boolean,
  decode,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  formatFieldErrors,
  isDns1123Subdomain,
  isMap,
  list,
  object,
  optional,
  pointer,
  required,
  string,
  type FieldError,
  type Static,
} from '@wherry/apimachinery';
import { readTextFile } from '@wherry/basics';
import { auditLevels, auditStages, type AuditPolicy } from './policy.ts';

const policyApiVersion = 'audit.k8s.io/v1';

const strings = optional(list(string));
const GroupResources = object('GroupResources', {
  group: optional(string),
  resources: strings,
  resourceNames: strings,
});
const PolicyRule = object('PolicyRule', {
  level: required(string),
  users: strings,
  userGroups: strings,
  verbs: strings,
  resources: optional(list(GroupResources)),
  namespaces: strings,
  nonResourceURLs: strings,
  omitStages: strings,
  omitManagedFields: pointer(boolean),
});
const Policy = object('Policy', {
  apiVersion: optional(string),
  kind: optional(string),
  metadata: optional(any),
  rules: optional(list(PolicyRule)),
  // Upstream does not validate these stages either.
  omitStages: strings,
  omitManagedFields: pointer(boolean),
});

/**
 * Reads the audit policy (--audit-policy-file).
 * @param warn called with a warning if the file contains unknown fields, which are ignored as in upstream
 * @throws {Error} with upstream's message for an invalid file
 */
export async function readAuditPolicy(path: string, warn: (text: string) => void): Promise<AuditPolicy> {
  let text: string;
  try {
    text = await readTextFile(path);
  } catch (error) {
    const why = (error as Error).message;
    throw new Error(`loading audit policy file: failed to read file path ${JSON.stringify(path)}: ${why}`, {
      cause: error,
    });
  }
  try {
    return parseAuditPolicy(await parseText(text), warn);
  } catch (error) {
    throw new Error(`loading audit policy file: ${(error as Error).message}: from file ${path}`, { cause: error });
  }
}

async function parseText(text: string): Promise<unknown> {
  if (text.trimStart().startsWith('{')) {
    try {
      return JSON.parse(text) as unknown;
    } catch {
      // YAML can also start with a brace.
    }
  }
  // The YAML parser is loaded only when needed, because it would delay the start. The default policy is JSON.
  const [{ parseDocument }, { yamlOptions }] = await Promise.all([
    import('yaml'),
    import('@wherry/client/yaml-options'),
  ]);
  const document = parseDocument(text, { ...yamlOptions, logLevel: 'silent' });
  const problem = document.errors[0];
  if (problem !== undefined)
    throw new Error(`failed decoding: error converting YAML to JSON: yaml: ${problem.message.split('\n', 1)[0]}`);
  return document.toJS({ maxAliasCount: 100 }) as unknown;
}

/**
 * Validates an audit policy.
 * @throws {Error} with upstream's message for an invalid policy
 */
export function parseAuditPolicy(value: unknown, warn: (text: string) => void): AuditPolicy {
  if (!isMap(value)) throw new Error('failed decoding: the file does not contain an object of kind Policy');
  const { apiVersion, kind } = value;
  if (apiVersion !== policyApiVersion || kind !== 'Policy')
    throw new Error(
      `unknown group version field ${text(apiVersion)}, Kind=${text(kind)} in policy: expected ${policyApiVersion}, Kind=Policy`,
    );
  const { object: policy, errors: mistyped, strict: unknown } = decode(Policy, value);
  if (unknown.length > 0) warn(`audit policy contains unknown fields, which are ignored: ${unknown.join(', ')}`);
  if (mistyped.length > 0) throw new Error(`failed decoding: ${mistyped.join(', ')}`);
  const { rules = [], omitStages, omitManagedFields } = policy;
  const errors = rules.flatMap((rule, i) => [...validateRule(rule, `rules[${i}]`)]);
  if (errors.length > 0) throw new Error(formatFieldErrors(errors));
  if (rules.length === 0) throw new Error('loaded illegal policy with 0 rules');
  return { rules, omitStages, omitManagedFields } as AuditPolicy;
}

function text(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

function* validateRule(rule: Static<typeof PolicyRule>, path: string): Iterable<FieldError> {
  const { level, nonResourceURLs = [], resources = [], namespaces = [], omitStages = [] } = rule;
  if (level === '') yield fieldRequired(`${path}.level`);
  else if (!auditLevels.some((known) => known === level)) yield fieldNotSupported(`${path}.level`, level, auditLevels);
  for (const [i, url] of nonResourceURLs.entries()) yield* validateUrl(url, `${path}.nonResourceURLs[${i}]`);
  for (const each of resources) yield* validateResources(each, `${path}.resources`);
  for (const [i, stage] of omitStages.entries()) {
    if (!auditStages.some((known) => known === stage))
      yield fieldInvalid(`${path}.omitStages[${i}]`, stage, `allowed stages are ${auditStages.join(',')}`);
  }
  if (nonResourceURLs.length > 0 && (resources.length > 0 || namespaces.length > 0)) {
    const detail = 'rules cannot apply to both regular resources and non-resource URLs';
    yield fieldInvalid(`${path}.nonResourceURLs`, nonResourceURLs, detail);
  }
}

function* validateUrl(url: string, path: string): Iterable<FieldError> {
  if (url === '*') return;
  if (!url.startsWith('/')) yield fieldInvalid(path, url, "non-resource URL rules must begin with a '/' character");
  if (url.slice(0, -1).includes('*'))
    yield fieldInvalid(path, url, "non-resource URL wildcards '*' must be the final character of the rule");
}

function* validateResources(given: Static<typeof GroupResources>, path: string): Iterable<FieldError> {
  const { group = '', resources = [], resourceNames = [] } = given;
  const problems = group === '' ? [] : isDns1123Subdomain(group);
  if (problems.length > 0) yield fieldInvalid(`${path}.group`, group, problems.join(','));
  if (resourceNames.length > 0 && resources.length === 0)
    yield fieldInvalid(`${path}.resourceNames`, resourceNames, 'using resourceNames requires at least one resource');
}
