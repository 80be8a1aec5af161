import { jsonPatch, mergePatch, parseExactJson, strategicMergePatch } from '@wherry/apimachinery';
import { CliError, type FlagValues, string } from '@wherry/command-line';
import { type ApiResource, apiVersionOf } from './api-resource.ts';
import type { Unstructured } from './unstructured.ts';

export const overrideFlags = {
  'override-type': string('The method used to override the generated object: json, merge, or strategic.', 'merge'),
  overrides: string('An inline JSON override for the generated object.'),
};

/** Applies --overrides to a generated object. The flag cannot change its apiVersion or kind. */
export async function applyOverrides(
  resource: ApiResource,
  object: Unstructured,
  flags: Partial<FlagValues<typeof overrideFlags>>,
): Promise<Unstructured> {
  const { overrides, 'override-type': type = '' } = flags;
  if (!overrides) return object;
  if (!['json', 'merge', 'strategic'].includes(type)) throw new CliError(`invalid override type: ${type}`);
  try {
    const { apiVersion, kind } = object;
    return { ...(await patchLocally(type, resource, object, parseExactJson(overrides))), apiVersion, kind };
  } catch (error) {
    throw new CliError(`invalid --overrides: ${(error as Error).message}`);
  }
}

/** Applies a patch without a server. A strategic merge patch needs a schema, so it works only for built-in kinds. */
export async function patchLocally(
  type: string,
  resource: ApiResource,
  object: Unstructured,
  body: unknown,
): Promise<Unstructured> {
  if (type === 'json') return jsonPatch(object, body) as Unstructured;
  if (type === 'merge') return mergePatch(object, body) as Unstructured;
  const { findResourceByKind } = await import('@wherry/api');
  const known = findResourceByKind(resource.group, resource.version, resource.kind);
  if (known !== undefined) return strategicMergePatch(known.schema, object, body) as Unstructured;
  const kind = `${apiVersionOf(resource)}, Kind=${resource.kind}`;
  throw new CliError(`strategic merge patch is not supported for ${kind} locally, try --type merge`);
}
