import {
  any,
  boolean,
  decode,
  isMap,
  type JsonMap,
  list,
  number,
  object,
  optional,
  pointer,
  type ObjectSchema,
  type Schema,
  type Static,
  string,
  type Typed,
} from '@wherry/apimachinery';
import {
  type ClusterConfiguration,
  configurationVersion,
  configurationProblems,
  withDefaults,
} from './cluster-configuration.ts';
import type { ExtraArg } from './extra-args.ts';
import { clusterSettings, hostSettings } from './setting-table.ts';
import { type SettingType, type Section, isSetting } from './setting.ts';
import { parseYamlDocuments } from './yaml-documents.ts';

// All single values are pointers, so that an empty text or 0 is validated like any other value.
const text = pointer(string);
/** Flags of a daemon. `listFlags` checks them, because they have two forms. */
const flags = optional(any as Schema & Typed<ExtraArg[]>);

type OptionalField = ReturnType<typeof optional<unknown>>;

const fieldOfType: Readonly<Record<SettingType, OptionalField>> = {
  text,
  number: pointer(number),
  boolean: pointer(boolean),
  switch: pointer(boolean),
  list: optional(list(string)),
  flags,
};

const typeMeta = { apiVersion: text, kind: text };
const nodeRegistration = optional(object('NodeRegistration', { name: text, criSocket: text, kubeletExtraArgs: flags }));
const localAPIEndpoint = optional(object('APIEndpoint', { advertiseAddress: text }));
const discoveryToken = object('BootstrapTokenDiscovery', {
  apiServerEndpoint: text,
  token: text,
  caCertHashes: optional(list(string)),
  unsafeSkipCAVerification: pointer(boolean),
});

/** The supported fields of kubeadm's configuration, by kind. All other fields are rejected. */
export const schemas = {
  ClusterConfiguration: object('ClusterConfiguration', { ...typeMeta, ...fieldsOf(clusterSettings) }),
  InitConfiguration: object('InitConfiguration', {
    ...typeMeta,
    nodeRegistration,
    localAPIEndpoint,
    bootstrapTokens: optional(list(object('BootstrapToken', { token: text, ttl: text }))),
    certificateKey: text,
  }),
  JoinConfiguration: object('JoinConfiguration', {
    ...typeMeta,
    nodeRegistration,
    discovery: optional(object('Discovery', { bootstrapToken: optional(discoveryToken) })),
    controlPlane: optional(object('JoinControlPlane', { localAPIEndpoint, certificateKey: text })),
  }),
};

// As in kubeadm, the flags of the kubelet are a part of nodeRegistration.
const { kubeletExtraArgs: _, ...otherHostSettings } = hostSettings;
/** The content of registries.yaml, which has its own parser. */
const registries = optional(any);
const listedHost = object('Host', {
  ssh: text,
  role: text,
  nodeIP: text,
  dockerLiveRestore: pointer(boolean),
  nodeRegistration,
  ignorePreflightErrors: optional(list(string)),
  registries,
  ...fieldsOf(otherHostSettings),
});
export const hostList = object('HostList', {
  ...typeMeta,
  tarballs: optional(list(string)),
  kubeconfig: text,
  registries,
  /** The input of `wherry notifications enable`, which has its own parser. */
  notifications: optional(any),
  hosts: optional(list(listedHost)),
});

type Kinds = Readonly<Record<string, ObjectSchema & Typed<JsonMap>>>;
type HostList = Static<typeof hostList>;
export type HostListEntry = Static<typeof listedHost>;

/** Configuration of the host on which `init` runs. It is not stored in the cluster. */
export type InitConfiguration = Static<typeof schemas.InitConfiguration>;
export type JoinConfiguration = Static<typeof schemas.JoinConfiguration>;

export interface ConfigurationFile {
  cluster: ClusterConfiguration | undefined;
  init: InitConfiguration | undefined;
  join: JoinConfiguration | undefined;
}

/**
 * Parses the documents of a --config file, and adds defaults to the ClusterConfiguration.
 * @throws {Error} for invalid YAML, unknown kinds, unknown fields and values of the wrong type
 */
export function parseConfiguration(content: string, path: string): ConfigurationFile {
  const found = parseDocuments(content, path, schemas);
  const cluster = found.get('ClusterConfiguration');
  return {
    cluster: cluster && withDefaults(cluster),
    init: found.get('InitConfiguration') as InitConfiguration | undefined,
    join: found.get('JoinConfiguration') as JoinConfiguration | undefined,
  };
}

/** Parses the file of `wherry hosts apply`. It throws like `parseConfiguration`. */
export function parseHostsConfiguration(
  content: string,
  path: string,
): { list: HostList | undefined; cluster: ClusterConfiguration | undefined } {
  const found = parseDocuments(content, path, {
    HostList: hostList,
    ClusterConfiguration: schemas.ClusterConfiguration,
  });
  const cluster = found.get('ClusterConfiguration');
  return { list: found.get('HostList'), cluster: cluster && withDefaults(cluster) };
}

/** Parses the configuration in the ConfigMap of the cluster. Throws an error if it is not valid. */
export function parseClusterConfiguration(content: string | undefined): ClusterConfiguration {
  const where = 'ConfigMap kube-system/wherry-config';
  const { cluster } = parseConfiguration(content ?? '', where);
  const [problem] = cluster === undefined ? ['the ClusterConfiguration is missing'] : configurationProblems(cluster);
  if (cluster === undefined || problem !== undefined) throw new Error(`${where}: ${problem}`);
  return cluster;
}

function fieldsOf(section: Section): Record<string, OptionalField> {
  const fields = Object.entries(section).map(([name, entry]): [string, OptionalField] => {
    if (isSetting(entry)) return [name, fieldOfType[entry.type]];
    return [name, optional(object(name, fieldsOf(entry)))];
  });
  return Object.fromEntries(fields);
}

function parseDocuments(content: string, path: string, kinds: Kinds): Map<string, JsonMap> {
  const found = new Map<string, JsonMap>();
  for (const value of parseYaml(content, path)) {
    const { kind, fields } = parseDocument(value, path, kinds);
    if (found.has(kind)) throw new Error(`${path}: the file contains more than one ${kind}`);
    found.set(kind, fields);
  }
  if (found.size === 0) throw new Error(`${path}: the file contains no configuration`);
  return found;
}

function parseYaml(content: string, path: string): unknown[] {
  try {
    return parseYamlDocuments(content);
  } catch (error) {
    throw new Error(`${path}: ${(error as Error).message}`, { cause: error });
  }
}

function parseDocument(value: unknown, path: string, kinds: Kinds): { kind: string; fields: JsonMap } {
  if (!isMap(value)) throw new Error(`${path}: a configuration must be a mapping`);
  const { apiVersion = '', kind = '' } = value;
  if (apiVersion !== configurationVersion)
    throw new Error(`${path}: apiVersion must be ${configurationVersion}, not ${JSON.stringify(apiVersion)}`);
  const [name, schema] = Object.entries(kinds).find(([known]) => known === kind) ?? [];
  if (name === undefined || schema === undefined)
    throw new Error(`${path}: kind ${JSON.stringify(kind)} is not one of ${Object.keys(kinds).join(', ')}`);
  const { object: decoded, errors, strict } = decode<JsonMap>(schema, value);
  const problems = [...errors, ...strict].map(explain);
  problems.push(...new Set(problems.flatMap((problem) => knownFields(name, schema, problem))));
  const fields = listFlags(decoded, '', problems);
  if (problems.length > 0) throw new Error(`${path}: ${name}: ${problems.join('; ')}`);
  return { kind: name, fields };
}

/** Converts a message of `decode`, which has Go's terms, to the terms of a YAML file. */
function explain(problem: string): string {
  const volumes = /^unknown field "(.*\bextraVolumes)"$/.exec(problem)?.[1];
  if (volumes !== undefined)
    return `${volumes}: the daemons do not run in containers and can read all files of the host, so remove this field`;
  const [, found, field, type = ''] =
    /cannot unmarshal (\w+) into Go struct field \w+\.(\S+) of type (\S+)/.exec(problem) ?? [];
  if (found === undefined) return problem;
  return `${field}: expected a ${yamlTerm(type)}, not a ${yamlTerm(found)}`;
}

function yamlTerm(goType: string): string {
  if (goType.startsWith('[]')) return 'list';
  if (goType.startsWith('v1.')) return 'mapping';
  const terms: Record<string, string> = { object: 'mapping', array: 'list', bool: 'boolean', float64: 'number' };
  return terms[goType] ?? goType;
}

/** Lists the fields beside an unknown one, and those of the mappings around it, where it may belong instead. */
function knownFields(kind: string, root: ObjectSchema, problem: string): string[] {
  const steps = /^unknown field "(.*)"$/.exec(problem)?.[1]?.split('.') ?? [];
  const lists: string[] = [];
  let schema: Schema | undefined = root;
  for (const [index, step] of steps.entries()) {
    if (schema?.type !== 'object') break;
    lists.unshift(`${steps.slice(0, index).join('.') || kind} has ${Object.keys(schema.fields).join(', ')}`);
    schema = schema.fields[step.replace(/\[\d+\]$/, '')]?.schema;
    if (schema?.type === 'list') schema = schema.items;
  }
  return lists;
}

/** Checks all flags in a configuration, and converts them from the mapping of kubeadm's v1beta3 to the list of v1beta4. */
function listFlags(fields: JsonMap, prefix: string, problems: string[]): JsonMap {
  const entries = Object.entries(fields).map(([key, item]): [string, unknown] => {
    if (/^(kubeletE|e)xtraArgs$/.test(key)) return [key, readFlags(item, `${prefix}${key}`, problems)];
    if (key === 'hosts' && Array.isArray(item))
      return [key, item.map((host, index) => listFlags(isMap(host) ? host : {}, `hosts[${index}].`, problems))];
    return [key, isMap(item) ? listFlags(item, `${prefix}${key}.`, problems) : item];
  });
  return Object.fromEntries(entries);
}

function readFlags(given: unknown, at: string, problems: string[]): unknown {
  const checkText = (path: string, value: unknown): void => {
    if (value === undefined) problems.push(`${path} is missing`);
    else if (typeof value !== 'string')
      problems.push(`${path} must be a string, not ${JSON.stringify(value)}; put it in quotes`);
  };
  if (isMap(given)) {
    for (const [name, value] of Object.entries(given)) checkText(`${at}.${name}`, value);
    return Object.entries(given).map(([name, value]) => ({ name, value }));
  }
  if (!Array.isArray(given) || !given.every(isMap)) problems.push(`${at} must be a list of names and values`);
  else
    for (const [index, { name, value, ...others }] of given.entries()) {
      problems.push(
        ...Object.keys(others).map((key) => `unknown field "${at}[${index}].${key}" (a flag has name, value)`),
      );
      checkText(`${at}[${index}].name`, name);
      checkText(`${at}[${index}].value`, value);
    }
  return given;
}
