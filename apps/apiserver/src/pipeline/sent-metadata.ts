import type { KubeObject, ObjectMeta } from '@wherry/apimachinery';
import { parseJsonBody, parseUncountedBody } from '../encoding/body.ts';
import { findServed } from '../registry/registry.ts';
import { readBody } from './read-body.ts';
import type { PipelineOptions, RequestState } from './request-state.ts';

/** Returns the metadata in the body of a creation or a merge patch, for the fault injector. It is not validated. */
export async function readSentMetadata(
  state: RequestState,
  registry: PipelineOptions['registry'],
): Promise<Partial<ObjectMeta>> {
  const { verb, group, version, resource, subresource } = state.info;
  const served = findServed(registry, group, version, resource);
  const isCreation = verb === 'create' && subresource === '';
  const isMerge = verb === 'patch' && state.headers['content-type']?.includes('merge-patch+json');
  if (served === undefined || !state.needsBody || !(isCreation || isMerge)) return {};
  state.body ??= await readBody(state.incoming);
  if (state.body === undefined) return {};
  const { value } = isCreation
    ? await parseUncountedBody(state, served.resource.schema, false)
    : parseJsonBody(state.body, false);
  return (value as Partial<KubeObject> | null | undefined)?.metadata ?? {};
}
