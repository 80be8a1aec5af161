import type { Job, Pod, Resource, Service } from '@wherry/api';
import { unsupportedFields } from '@wherry/api/validation';
import { StatusError, type KubeObject } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';

/** A message of the copy's apiserver about an object. `warning` is one that upstream gives too. */
export interface Objection {
  readonly type: 'refused' | 'unsupported' | 'warning' | 'failed';
  readonly message: string;
}

const unsupportedEffects = Object.values(unsupportedFields).flatMap((fields) => fields.map(([, effect]) => effect));
const droppedField = /^unknown field |: dropped, because the feature /;
const maxCauses = 5;

/** Creates a listed object in the copy as a dry run, so that no object affects another one. */
export async function submitObject(client: RestClient, resource: Resource, object: KubeObject): Promise<Objection[]> {
  const scope = resource.namespaced ? `/namespaces/${encodeURIComponent(object.metadata.namespace ?? '')}` : '';
  const path = `/${resource.group ? 'apis' : 'api'}/${object.apiVersion}${scope}/${resource.plural}?dryRun=All`;
  try {
    const { headers } = await client.raw({ method: 'POST', path, body: asManifest(object) });
    const quoted = String(headers.warning ?? '').match(/"(?:[^"\\]|\\.)*"/g) ?? [];
    return quoted.map((text) => asObjection(text.slice(1, -1).replaceAll(/\\(.)/g, '$1')));
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    // Every cluster has some objects, such as the namespace default.
    if (error.reason === 'AlreadyExists') return [];
    const causes = error.status.details?.causes?.map(({ field, message }) => `${field}: ${message}`) ?? [];
    const type = error.code >= 500 ? 'failed' : 'refused';
    return (causes.length > 0 ? causes.slice(0, maxCauses) : [error.message]).map((message) => ({ type, message }));
  }
}

function asObjection(message: string): Objection {
  const isUnsupported = droppedField.test(message) || unsupportedEffects.some((effect) => message.endsWith(effect));
  return { type: isUnsupported ? 'unsupported' : 'warning', message };
}

/** Removes the fields that the old cluster has added, and that a new object must not have. */
function asManifest(listed: KubeObject): KubeObject {
  const { name, namespace, labels, annotations } = listed.metadata;
  const object = structuredClone({ ...listed, metadata: { name, namespace, labels, annotations }, status: undefined });
  if (object.kind === 'Pod') delete (object as Pod).spec.ephemeralContainers;
  if (object.kind === 'Job') removeGeneratedSelector(object as Job);
  if (object.kind === 'Service') removeAddresses(object as Service);
  return object;
}

function removeGeneratedSelector({ spec }: Job): void {
  if (spec.manualSelector) return;
  delete spec.selector;
  for (const key of ['controller-uid', 'batch.kubernetes.io/controller-uid'])
    delete spec.template.metadata?.labels?.[key];
}

function removeAddresses({ spec }: Service): void {
  if (spec.clusterIP === 'None') return;
  delete spec.clusterIP;
  delete spec.clusterIPs;
}
