import { parseAllDocuments } from 'yaml';
import type { ExtraArg } from '../settings/extra-args.ts';
import {
  type ClusterConfiguration,
  configurationVersion,
  defaultClusterConfiguration,
  configurationProblems,
} from './cluster-configuration.ts';

export interface NodeRegistration {
  name?: string;
  criSocket?: string;
  kubeletExtraArgs?: ExtraArg[];
}

/** Configuration of the host on which `init` runs. It is not stored in the cluster. */
export interface InitConfiguration {
  nodeRegistration?: NodeRegistration | undefined;
  localAPIEndpoint?: { advertiseAddress?: string } | undefined;
  bootstrapTokens?: { token?: string; ttl?: string }[] | undefined;
  certificateKey?: string | undefined;
}

export interface JoinConfiguration {
  nodeRegistration?: NodeRegistration | undefined;
  discovery?:
    | {
        bootstrapToken?:
          | {
              apiServerEndpoint?: string;
              token?: string;
              caCertHashes?: string[];
              unsafeSkipCAVerification?: boolean;
            }
          | undefined;
      }
    | undefined;
  controlPlane?: { localAPIEndpoint?: { advertiseAddress?: string }; certificateKey?: string } | undefined;
}

export interface ConfigurationFile {
  cluster: ClusterConfiguration | undefined;
  init: InitConfiguration | undefined;
  join: JoinConfiguration | undefined;
}

type Shape = 'string' | 'boolean' | 'number' | 'flags' | readonly [Shape] | { readonly [field: string]: Shape };

const nodeRegistration = { name: 'string', criSocket: 'string', kubeletExtraArgs: 'flags' } as const;
const daemon = { extraArgs: 'flags' } as const;
/** Supported fields of kubeadm's configuration with their types, by kind. All other fields are rejected. */
const shapes: Readonly<Record<string, Record<string, Shape>>> = {
  ClusterConfiguration: {
    controlPlaneEndpoint: 'string',
    networking: { podSubnet: 'string', serviceSubnet: 'string', dnsDomain: 'string' },
    podNetwork: { backend: 'string' },
    apiServer: { certSANs: ['string'], extraArgs: 'flags' },
    controllerManager: daemon,
    scheduler: daemon,
    proxy: daemon,
    etcd: { local: daemon },
    backup: { interval: 'string', retention: 'number', directory: 'string' },
  },
  InitConfiguration: {
    nodeRegistration: nodeRegistration,
    localAPIEndpoint: { advertiseAddress: 'string' },
    bootstrapTokens: [{ token: 'string', ttl: 'string' }],
    certificateKey: 'string',
  },
  JoinConfiguration: {
    nodeRegistration: nodeRegistration,
    discovery: {
      bootstrapToken: {
        apiServerEndpoint: 'string',
        token: 'string',
        caCertHashes: ['string'],
        unsafeSkipCAVerification: 'boolean',
      },
    },
    controlPlane: { localAPIEndpoint: { advertiseAddress: 'string' }, certificateKey: 'string' },
  },
};

/** Unsupported fields of kubeadm's configuration, each with a reason for the error message. */
const explanations: Readonly<Record<string, string>> = {
  extraVolumes: 'the daemons do not run in containers and can read all files of the host, so remove this field',
};

/**
 * Parses the documents of a --config file, and adds defaults to the ClusterConfiguration.
 * @throws {Error} for invalid YAML, unknown kinds, unknown fields and values of the wrong type
 */
export function parseConfiguration(text: string, path: string): ConfigurationFile {
  const found = new Map<string, Record<string, unknown>>();
  for (const document of parseAllDocuments(text)) {
    const [error] = document.errors ?? [];
    if (error !== undefined) throw new Error(`${path}: ${error.message.split('\n')[0]?.replace(/:$/, '')}`);
    const value: unknown = document.toJS({ maxAliasCount: 100 });
    if (value === null || value === undefined) continue;
    const { kind, fields } = parseDocument(value, path);
    if (found.has(kind)) throw new Error(`${path}: the file contains more than one ${kind}`);
    found.set(kind, fields);
  }
  if (found.size === 0) throw new Error(`${path}: the file contains no configuration`);
  const cluster = found.get('ClusterConfiguration');
  return {
    cluster: cluster && withDefaults(cluster as Partial<ClusterConfiguration>),
    init: found.get('InitConfiguration') as InitConfiguration | undefined,
    join: found.get('JoinConfiguration') as JoinConfiguration | undefined,
  };
}

/** Parses the configuration in the ConfigMap of the cluster. Throws an error if it is not valid. */
export function parseClusterConfiguration(text: string | undefined): ClusterConfiguration {
  const where = 'ConfigMap kube-system/wherry-config';
  const { cluster } = parseConfiguration(text ?? '', where);
  const [problem] = cluster === undefined ? ['the ClusterConfiguration is missing'] : configurationProblems(cluster);
  if (cluster === undefined || problem !== undefined) throw new Error(`${where}: ${problem}`);
  return cluster;
}

function withDefaults(given: Partial<ClusterConfiguration>): ClusterConfiguration {
  const defaults = defaultClusterConfiguration();
  return {
    ...defaults,
    ...given,
    networking: { ...defaults.networking, ...given.networking },
    podNetwork: { ...defaults.podNetwork, ...given.podNetwork },
  };
}

function parseDocument(value: unknown, path: string): { kind: string; fields: Record<string, unknown> } {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Error(`${path}: a configuration must be a mapping`);
  const { apiVersion, kind, ...fields } = value as Record<string, unknown>;
  const known = Object.keys(shapes).join(', ');
  if (apiVersion !== configurationVersion)
    throw new Error(`${path}: apiVersion must be ${configurationVersion}, not ${JSON.stringify(apiVersion ?? '')}`);
  const shape = typeof kind === 'string' && Object.hasOwn(shapes, kind) ? shapes[kind] : undefined;
  if (shape === undefined) throw new Error(`${path}: kind ${JSON.stringify(kind ?? '')} is not one of ${known}`);
  checkShape(fields, shape, '', (problem) => {
    throw new Error(`${path}: ${kind as string}: ${problem}`);
  });
  return { kind: kind as string, fields: { apiVersion, kind, ...(listFlags(fields) as Record<string, unknown>) } };
}

/** Converts flags from the mapping of kubeadm's v1beta3 to the list of v1beta4. */
function listFlags(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const entries = Object.entries(value).map(([key, item]: [string, unknown]) => {
    const isMapping = /^(kubeletE|e)xtraArgs$/.test(key) && !Array.isArray(item);
    if (!isMapping) return [key, listFlags(item)];
    return [key, Object.entries(item as Record<string, string>).map(([name, text]) => ({ name, value: text }))];
  });
  return Object.fromEntries(entries) as unknown;
}

function checkShape(value: unknown, shape: Shape, at: string, refuse: (problem: string) => never): void {
  if (shape === 'flags') {
    checkFlags(value, at, refuse);
  } else if (typeof shape === 'string') {
    if (typeof value !== shape) refuse(`${at} must be a ${shape}, not ${JSON.stringify(value)}`);
  } else if (isList(shape)) {
    if (!Array.isArray(value)) refuse(`${at} must be a list`);
    for (const [index, item] of (value as unknown[]).entries()) checkShape(item, shape[0], `${at}[${index}]`, refuse);
  } else {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) refuse(`${at} must be a mapping`);
    for (const [name, item] of Object.entries(value as Record<string, unknown>)) {
      const path = at === '' ? name : `${at}.${name}`;
      const known = Object.hasOwn(shape, name) ? shape[name] : undefined;
      if (known === undefined && Object.hasOwn(explanations, name)) refuse(`${path}: ${explanations[name]}`);
      if (known === undefined) refuse(`unknown field ${JSON.stringify(path)}`);
      checkShape(item, known as Shape, path, refuse);
    }
  }
}

/** Checks flags, which are a list of names and values, or a mapping from names to values. */
function checkFlags(value: unknown, at: string, refuse: (problem: string) => never): void {
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) {
      checkShape(item, { name: 'string', value: 'string' }, `${at}[${index}]`, refuse);
      for (const field of ['name', 'value'])
        if (!Object.hasOwn(item as object, field)) refuse(`${at}[${index}].${field} is missing`);
    }
    return;
  }
  if (typeof value !== 'object' || value === null) refuse(`${at} must be a list of names and values`);
  for (const [name, text] of Object.entries(value as object))
    if (typeof text !== 'string')
      refuse(`${at}.${name} must be a string, not ${JSON.stringify(text)}; put it in quotes`);
}

function isList(shape: Shape): shape is readonly [Shape] {
  return Array.isArray(shape);
}
