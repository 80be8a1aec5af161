import { apiVersionOf, type CustomResourceDefinition, type Resource } from '@wherry/api';
import { decode, parseExactJson, StatusError, type KubeObject } from '@wherry/apimachinery';
import { createStorageEncoding, encodeForStorage, type StorageEncoding, type ConvertedValue } from '../cache/entry.ts';
import { WatchCache } from '../cache/watch-cache.ts';
import type { Registry } from '../registry/registry.ts';
import type { Conversion, ScaleMapping, Served } from '../registry/served.ts';
import { createWebhookConversion, type ConvertObjects } from './conversion/webhook-conversion.ts';
import { VersionConverter } from './conversion/version-converter.ts';
import { customResourceStrategy } from './custom-strategy.ts';
import type { DefinitionSource } from './definition-source.ts';
import { convertToVersion, createCustomResource, type LoadSchema } from './resource.ts';
import { customResourceScale } from './scale.ts';

/** The resources of a definition. Their cache is not filled yet. */
export interface ServedDefinition {
  storageName: string;
  cache: WatchCache;
  /** The storage version, which is not necessarily served. */
  stored: Served;
  /** The served versions by `group/version/plural`. */
  served: ReadonlyMap<string, Served>;
}

/**
 * Creates the served resources of a definition. They do not reference `definition`, so that it can be freed.
 * @throws {Error} if a JSONPath is invalid or there is no storage version
 */
export function serveDefinition(
  registry: Registry,
  definition: CustomResourceDefinition,
  source: DefinitionSource,
): ServedDefinition {
  const { versions, conversion } = definition.spec;
  const parts = versions.map((version): Part => {
    const resource = createCustomResource(definition, version, loaderOf(source, version.name));
    const scale = version.subresources?.scale;
    return { resource, isServed: version.served, scale: scale && customResourceScale(scale) };
  });
  const storage = parts[versions.findIndex((version) => version.storage)];
  if (storage === undefined) throw new Error('no storage version');
  const { strategy, webhook } = conversion ?? {};
  const resources = parts.map(({ resource }) => resource);
  const convert = strategy === 'Webhook' && webhook ? createWebhookConversion(registry, webhook, resources) : undefined;
  return assemble(parts, storage, convert, source);
}

interface Part {
  readonly resource: Resource;
  readonly isServed: boolean;
  readonly scale: ScaleMapping | undefined;
}

/**
 * Returns the function that loads the schema of a version. This is a separate function, because a closure keeps all
 * variables of its scope in memory, and the caller's include the parsed definition.
 */
function loaderOf(source: DefinitionSource, version: string): LoadSchema {
  return () => source.schemaOf(version);
}

function assemble(
  parts: readonly Part[],
  { resource: storage, scale: storageScale }: Part,
  convert: ConvertObjects | undefined,
  source: DefinitionSource,
): ServedDefinition {
  const resources = parts.map(({ resource }) => resource);
  const storageName = `${storage.plural}.${storage.group}`;
  const encodings = new Map<string, StorageEncoding>();
  const encodingOf = (apiVersion: string): StorageEncoding => {
    const known = encodings.get(apiVersion) ?? createStorageEncoding(storageName, storage.kind, apiVersion);
    encodings.set(apiVersion, known);
    return known;
  };
  const encoding: StorageEncoding = createStorageEncoding(storageName, storage.kind, apiVersionOf(storage), {
    renew: (value) => renewed(value, resources, storage, encoding, convert && encodingOf),
  });
  const cache = new WatchCache(encoding);
  const versions = new Map<string, Served>();
  const serve = (resource: Resource, scale: ScaleMapping | undefined): Served => ({
    resource,
    cache,
    strategy: customResourceStrategy(resource.subresources.includes('status'), () => source.isTerminating()),
    conversion: resource === storage || convert ? undefined : conversionOf(resource, storage),
    converter: convert && new VersionConverter(convert, resource, storage, encodingOf(apiVersionOf(resource))),
    versions,
    scale,
  });
  const served = new Map<string, Served>();
  for (const { resource, isServed, scale } of parts) {
    const version = serve(resource, scale);
    versions.set(apiVersionOf(resource), version);
    if (isServed) served.set(`${resource.group}/${resource.version}/${resource.plural}`, version);
  }
  return { storageName, cache, stored: serve(storage, storageScale), served };
}

/** The conversion strategy None: changes the apiVersion and prunes fields that the version does not have. */
function conversionOf(resource: Resource, storage: Resource): Conversion {
  return {
    toStorage: (object) => convertToVersion(storage, object),
    fromStorage: (object) => convertToVersion(resource, object),
  };
}

/**
 * Updates an object that was stored under another schema: prunes it, applies defaults and converts it to the storage
 * version. If only a webhook can convert it, it keeps its version, and `others` returns its encoding.
 */
function renewed(
  value: Buffer,
  resources: readonly Resource[],
  storage: Resource,
  encoding: StorageEncoding,
  others: ((apiVersion: string) => StorageEncoding) | undefined,
): ConvertedValue {
  const object = parseExactJson(value.toString()) as KubeObject;
  const { apiVersion = '' } = object;
  const written = resources.find((resource) => apiVersionOf(resource) === apiVersion) ?? storage;
  const prune = (stored: unknown) => decode<KubeObject>(written.schema as never, stored).object;
  let pruned = prune(object);
  try {
    written.rules?.applyDefaults(pruned);
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    // The new defaults would make the object too large. It is served without them, so that it can be read and deleted.
    pruned = prune(parseExactJson(value.toString()));
  }
  const own = others && apiVersion !== encoding.apiVersion ? others(apiVersion) : encoding;
  const current = own === encoding && written !== storage ? convertToVersion(storage, pruned) : pruned;
  return { bytes: encodeForStorage(own, current) as Buffer, encoding: own };
}
