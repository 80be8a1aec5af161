import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  apiVersionOf,
  staticAdmissionSuffix,
  type Resource,
  type ValidatingAdmissionPolicy,
  type ValidatingAdmissionPolicyBinding,
  type ValidatingWebhook,
} from '@wherry/api';
import { applyDefaults } from '@wherry/api/defaults';
import { formatFieldErrors, isMap, type JsonMap, type KubeObject } from '@wherry/apimachinery';
import { readTextFile } from '@wherry/basics';
import { yamlOptions } from '@wherry/client/yaml-options';
import { parseAllDocuments } from 'yaml';
import { decodeStrictly, documentValue } from '../../access/external/configuration-file.ts';
import { runWithPauses } from '../../event-loop/time-slices.ts';
import { loadValidation } from '../../registry/load-validation.ts';
import { admissionExpressionErrors } from '../dynamic/expression-errors.ts';

/** A webhook configuration, an admission policy or a binding. */
type Manifest = KubeObject & {
  webhooks?: ValidatingWebhook[];
  spec?: Partial<ValidatingAdmissionPolicy['spec'] & ValidatingAdmissionPolicyBinding['spec']>;
};

const maxDirectoryBytes = 3 * 1024 * 1024;

/** Returns the YAML and JSON files of a directory as one text, which changes when any of them does. */
export async function readManifestFiles(directory: string): Promise<string> {
  const files: Record<string, string> = {};
  let bytes = 0;
  try {
    for (const name of (await readdir(directory)).toSorted()) {
      if (!/\.(ya?ml|json)$/i.test(name)) continue;
      const path = join(directory, name);
      const stats = await stat(path);
      if (!stats.isFile()) continue;
      bytes += stats.size;
      if (bytes > maxDirectoryBytes) throw new Error(`the manifests have more than ${maxDirectoryBytes} bytes`);
      files[path] = await readTextFile(path);
    }
  } catch (cause) {
    throw new Error(`failed to read manifest directory "${directory}": ${(cause as Error).message}`, { cause });
  }
  return JSON.stringify(files);
}

/**
 * Returns the objects of a directory with their defaults, sorted by name.
 * @param files the result of `readManifestFiles`
 * @param resources the kinds that are allowed
 * @throws {Error} if any object is invalid
 */
export async function parseManifests(files: string, resources: readonly Resource[]): Promise<KubeObject[]> {
  const objects: Manifest[] = [];
  const paths = new Map<string, string>();
  for (const [path, text] of Object.entries(JSON.parse(files) as Record<string, string>)) {
    try {
      for (const value of parseDocuments(text).flatMap(itemsOf)) {
        const object = await decodeManifest(value, resources);
        checkStaticRules(object);
        const { name } = object.metadata;
        const earlier = paths.get(`${object.kind}/${name}`);
        if (earlier !== undefined)
          throw new Error(`duplicate name "${name}" found in file "${path}" (previously seen in "${earlier}")`);
        paths.set(`${object.kind}/${name}`, path);
        objects.push(object);
      }
    } catch (cause) {
      throw new Error(`error loading ${path}: ${(cause as Error).message}`, { cause });
    }
  }
  checkBindings(objects);
  return objects.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

function parseDocuments(text: string): unknown[] {
  return parseAllDocuments(text, { ...yamlOptions, uniqueKeys: true, logLevel: 'silent' })
    .map(documentValue)
    .filter((value) => value !== null);
}

/** Returns the items of a list, or else the object itself. Items of a list of one kind need not repeat the kind. */
function itemsOf(value: unknown): JsonMap[] {
  if (!isMap(value)) throw new Error('a manifest must be an object');
  const { apiVersion, kind, items } = value;
  if (typeof kind !== 'string' || !kind.endsWith('List') || !Array.isArray(items)) return [value];
  return items.flatMap(itemsOf).map((item) => ({ apiVersion, kind: kind.slice(0, -'List'.length), ...item }));
}

/** Applies the decoding, defaults and validation of the API. */
async function decodeManifest(value: JsonMap, resources: readonly Resource[]): Promise<Manifest> {
  const { apiVersion, kind } = value;
  const resource = resources.find((each) => each.kind === kind && apiVersionOf(each) === apiVersion);
  if (resource === undefined) throw new Error(`unsupported resource type ${JSON.stringify({ apiVersion, kind })}`);
  const object = decodeStrictly(resource.schema, value) as Manifest;
  applyDefaults(resource, object);
  const errors = (await loadValidation()).validateCreate(resource, object);
  if (errors.length === 0) errors.push(...(await runWithPauses(admissionExpressionErrors(object, undefined))));
  if (errors.length > 0)
    throw new Error(`${resource.kind} "${object.metadata.name ?? ''}": ${formatFieldErrors(errors)}`);
  return object;
}

/** Manifests must not refer to stored objects, which users of the API could change. */
function checkStaticRules({ kind, metadata: { name }, spec, webhooks = [] }: Manifest): void {
  if (!name.endsWith(staticAdmissionSuffix))
    throw new Error(`"${name}" must have a name ending with "${staticAdmissionSuffix}"`);
  if (spec?.paramKind) throw new Error(`${kind} "${name}": spec.paramKind is not supported for static manifests`);
  if (spec?.paramRef) throw new Error(`binding "${name}": spec.paramRef is not supported for static manifests`);
  const withService = webhooks.find(({ clientConfig }) => clientConfig.service !== undefined);
  if (withService !== undefined)
    throw new Error(
      `webhook "${withService.name}" in "${name}": clientConfig.service is not supported for static manifests; use clientConfig.url instead`,
    );
}

function checkBindings(objects: readonly Manifest[]): void {
  const policies = new Set(objects.filter(({ kind }) => kind?.endsWith('Policy')).map(({ metadata }) => metadata.name));
  for (const { metadata, spec } of objects) {
    if (spec?.policyName === undefined || policies.has(spec.policyName)) continue;
    throw new Error(
      `binding "${metadata.name}" references policy "${spec.policyName}" which does not exist in the manifest directory`,
    );
  }
}
