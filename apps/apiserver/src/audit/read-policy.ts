import {
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  formatFieldErrors,
  isDns1123Subdomain,
  isMap,
  type FieldError,
  type JsonMap,
} from '@wherry/apimachinery';
import { readTextFile } from '@wherry/basics';
import {
  auditLevels,
  auditStages,
  type GroupResources,
  type AuditLevel,
  type AuditPolicy,
  type AuditPolicyRule,
  type AuditStage,
} from './policy.ts';

const policyApiVersion = 'audit.k8s.io/v1';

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
  const reader = new PolicyReader();
  const policy = reader.policy(value);
  if (reader.unknown.length > 0)
    warn(`audit policy contains unknown fields, which are ignored: ${reader.unknown.join(', ')}`);
  if (reader.mistyped.length > 0) throw new Error(`failed decoding: ${reader.mistyped.join(', ')}`);
  if (reader.errors.length > 0) throw new Error(formatFieldErrors(reader.errors));
  if (policy.rules.length === 0) throw new Error('loaded illegal policy with 0 rules');
  return policy;
}

function text(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/** Reads the fields of an audit policy, and collects all errors in them. */
class PolicyReader {
  readonly errors: FieldError[] = [];
  readonly mistyped: string[] = [];
  readonly unknown: string[] = [];

  policy(map: JsonMap): AuditPolicy {
    this.#checkFields(map, ['apiVersion', 'kind', 'metadata', 'rules', 'omitStages', 'omitManagedFields'], '');
    return {
      rules: this.#list(map['rules'], 'rules', 'object').map((rule, i) => this.#rule(rule as JsonMap, `rules[${i}]`)),
      // Upstream does not validate these stages either.
      omitStages: this.#strings(map, 'omitStages', '') as readonly AuditStage[],
      omitManagedFields: this.#boolean(map, 'omitManagedFields', ''),
    };
  }

  #rule(map: JsonMap, path: string): AuditPolicyRule {
    const lists = ['users', 'userGroups', 'verbs', 'namespaces', 'nonResourceURLs', 'omitStages'];
    this.#checkFields(map, ['level', 'resources', 'omitManagedFields', ...lists], `${path}.`);
    const level = this.#level(map['level'], `${path}.level`);
    const [users, userGroups, verbs, namespaces, nonResourceURLs, omitStages] = lists.map((name) =>
      this.#strings(map, name, `${path}.`),
    ) as [string[], string[], string[], string[], string[], string[]];
    for (const [i, url] of nonResourceURLs.entries()) this.#checkUrl(url, `${path}.nonResourceURLs[${i}]`);
    const resources = this.#list(map['resources'], `${path}.resources`, 'object').map((each) =>
      this.#resources(each as JsonMap, `${path}.resources`),
    );
    for (const [i, stage] of omitStages.entries()) {
      if ((auditStages as readonly string[]).includes(stage)) continue;
      const detail = `allowed stages are ${auditStages.join(',')}`;
      this.errors.push(fieldInvalid(`${path}.omitStages[${i}]`, stage, detail));
    }
    if (nonResourceURLs.length > 0 && (resources.length > 0 || namespaces.length > 0)) {
      const detail = 'rules cannot apply to both regular resources and non-resource URLs';
      this.errors.push(fieldInvalid(`${path}.nonResourceURLs`, nonResourceURLs, detail));
    }
    const omitManagedFields = this.#boolean(map, 'omitManagedFields', `${path}.`);
    const stageList = omitStages as readonly AuditStage[];
    return {
      level,
      users,
      userGroups,
      verbs,
      resources,
      namespaces,
      nonResourceURLs,
      omitStages: stageList,
      omitManagedFields,
    };
  }

  #level(value: unknown, path: string): AuditLevel {
    if (value === undefined || value === null || value === '') this.errors.push(fieldRequired(path));
    else if (!(auditLevels as readonly unknown[]).includes(value))
      this.errors.push(fieldNotSupported(path, value, auditLevels));
    return value as AuditLevel;
  }

  #checkUrl(url: string, path: string): void {
    if (url === '*') return;
    if (!url.startsWith('/'))
      this.errors.push(fieldInvalid(path, url, "non-resource URL rules must begin with a '/' character"));
    if (url.slice(0, -1).includes('*')) {
      const detail = "non-resource URL wildcards '*' must be the final character of the rule";
      this.errors.push(fieldInvalid(path, url, detail));
    }
  }

  #resources(map: JsonMap, path: string): GroupResources {
    this.#checkFields(map, ['group', 'resources', 'resourceNames'], `${path}.`);
    const group = map['group'] ?? '';
    if (typeof group !== 'string') this.mistyped.push(`${path}.group must be a string`);
    else if (group !== '') {
      const problems = isDns1123Subdomain(group);
      if (problems.length > 0) this.errors.push(fieldInvalid(`${path}.group`, group, problems.join(',')));
    }
    const resources = this.#strings(map, 'resources', `${path}.`);
    const resourceNames = this.#strings(map, 'resourceNames', `${path}.`);
    if (resourceNames.length > 0 && resources.length === 0) {
      const detail = 'using resourceNames requires at least one resource';
      this.errors.push(fieldInvalid(`${path}.resourceNames`, resourceNames, detail));
    }
    return { group: group as string, resources, resourceNames };
  }

  #boolean(map: JsonMap, name: string, prefix: string): boolean | undefined {
    const value = map[name] ?? undefined;
    if (value === undefined || typeof value === 'boolean') return value;
    this.mistyped.push(`${prefix}${name} must be a boolean`);
    return undefined;
  }

  #strings(map: JsonMap, name: string, prefix: string): string[] {
    return this.#list(map[name], `${prefix}${name}`, 'string') as string[];
  }

  #list(value: unknown, path: string, type: 'string' | 'object'): unknown[] {
    if (value === undefined || value === null) return [];
    const fits = (each: unknown): boolean => (type === 'string' ? typeof each === 'string' : isMap(each));
    if (Array.isArray(value) && value.every(fits)) return value as unknown[];
    this.mistyped.push(`${path} must be a list of ${type}s`);
    return [];
  }

  #checkFields(map: JsonMap, known: readonly string[], prefix: string): void {
    for (const name of Object.keys(map)) if (!known.includes(name)) this.unknown.push(`${prefix}${name}`);
  }
}
