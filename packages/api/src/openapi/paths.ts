import { apiVersionOf, type Resource } from '../resource.ts';
import { groupVersionKind, subresourceBodies } from './schemas.ts';
import { schemaReference, type JsonObject } from './shared-schemas.ts';

/** Returns the paths of the OpenAPI v3 document. kubectl reads from them which query parameters a kind supports. */
export function openApiPaths(resources: readonly Resource[]): JsonObject {
  const paths: JsonObject = {};
  for (const resource of resources) {
    const prefix = `/${resource.group === '' ? 'api' : 'apis'}/${apiVersionOf(resource)}`;
    const collection = `${prefix}${resource.namespaced ? '/namespaces/{namespace}' : ''}/${resource.plural}`;
    const scope = resource.namespaced ? [namespaceParameter] : [];
    if (resource.verbs?.includes('list') === false) {
      paths[collection] = {
        post: writeOperation(resource, 'post', operationIdOf('create', resource)),
        parameters: [...scope, prettyParameter],
      };
      continue;
    }
    if (resource.namespaced) {
      const verb = listOperation(resource, `list${groupVersionWords(resource)}${resource.kind}ForAllNamespaces`);
      paths[`${prefix}/${resource.plural}`] = { get: verb, parameters: [prettyParameter] };
    }
    paths[collection] = {
      get: listOperation(resource, operationIdOf('list', resource)),
      post: writeOperation(resource, 'post', operationIdOf('create', resource)),
      ...(resource.noCollectionDelete === true ? {} : { delete: deleteCollectionOperation(resource) }),
      parameters: [...scope, prettyParameter],
    };
    const object = `${collection}/{name}`;
    const parameters = [...scope, nameParameter, prettyParameter];
    paths[object] = { ...objectOperations(resource, ''), delete: deleteOperation(resource), parameters };
    for (const name of resource.subresources) {
      paths[`${object}/${name}`] = { ...subresourceOperations(resource, name), parameters };
    }
  }
  return paths;
}

/** Returns the operation ID of an API request, such as `replaceAppsV1NamespacedDeploymentStatus`, like upstream. */
function operationIdOf(verb: string, resource: Resource, subresource = ''): string {
  return `${verb}${groupVersionWords(resource)}${resource.namespaced ? 'Namespaced' : ''}${resource.kind}${subresource}`;
}

function groupVersionWords({ group, version, custom }: Resource): string {
  const labels = (group || 'core').split('.');
  const name = custom ? labels : labels.slice(0, 1);
  return [...name, version].map(capitalize).join('');
}

function capitalize(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

/** The subresources attach, exec, portforward and proxy respond with a stream and have no schema. */
const connectSubresources = new Set(['attach', 'exec', 'portforward', 'proxy']);

function subresourceOperations(resource: Resource, name: string): JsonObject {
  const suffix = capitalize(name);
  if (connectSubresources.has(name)) {
    const connect = (method: string) => connectOperation(resource, operationIdOf(`connect${method}`, resource, suffix));
    return { get: connect('Get'), post: connect('Post') };
  }
  if (name === 'log') return { get: connectOperation(resource, operationIdOf('read', resource, 'Log'), 'get') };
  if (name === 'finalize') return { put: writeOperation(resource, 'put', operationIdOf('replace', resource, suffix)) };
  const body = subresourceBodies[name];
  if (body === undefined) return objectOperations(resource, suffix);
  const bodyResource = { ...resource, ...body };
  if (name !== 'scale')
    return { post: writeOperation(bodyResource, 'post', operationIdOf('create', resource, suffix)) };
  return {
    get: describeOperation(bodyResource, 'get', [], bodyResource.schema.id, operationIdOf('read', resource, suffix)),
    put: writeOperation(bodyResource, 'put', operationIdOf('replace', resource, suffix)),
    patch: patchOperation(bodyResource, operationIdOf('patch', resource, suffix)),
  };
}

function connectOperation(resource: Resource, operationId: string, action = 'connect'): JsonObject {
  return {
    tags: [operationTag(resource)],
    description: `${action} ${resource.kind}`,
    operationId,
    responses: { '200': { description: 'OK', content: { '*/*': { schema: { type: 'string' } } } } },
    'x-kubernetes-action': action,
    'x-kubernetes-group-version-kind': groupVersionKind(resource),
  };
}

function operationTag({ group, version }: Resource): string {
  return `${group === '' ? 'core' : group.split('.')[0]}_${version}`;
}

function queryParameter(name: string, description: string, type = 'string'): JsonObject {
  return { name, in: 'query', description, schema: { type, uniqueItems: true } };
}
function pathParameter(name: string, description: string): JsonObject {
  return { name, in: 'path', required: true, description, schema: { type: 'string', uniqueItems: true } };
}

const namespaceParameter = pathParameter('namespace', 'Namespace of the object.');
const nameParameter = pathParameter('name', 'Name of the object.');
const prettyParameter = queryParameter('pretty', 'Whether to indent the response.');
const writeParameters = [
  queryParameter('dryRun', 'All: process the request without storing the changes.'),
  queryParameter('fieldManager', 'Name of the user or component that makes the change.'),
  queryParameter('fieldValidation', 'How unknown and duplicate fields are handled: Ignore, Warn or Strict.'),
];
const listParameters = [
  queryParameter('allowWatchBookmarks', 'Whether the watch may send bookmark events.', 'boolean'),
  queryParameter('continue', 'Token of the next page.'),
  queryParameter('fieldSelector', 'Selects objects by their fields.'),
  queryParameter('labelSelector', 'Selects objects by their labels.'),
  queryParameter('limit', 'Maximum number of objects in the response.', 'integer'),
  queryParameter('resourceVersion', 'Version to read, or to start the watch from.'),
  queryParameter('resourceVersionMatch', 'How resourceVersion is applied to a list request: Exact or NotOlderThan.'),
  queryParameter('sendInitialEvents', 'Whether the watch starts with events for the existing objects.', 'boolean'),
  queryParameter('timeoutSeconds', 'Timeout of the request in seconds.', 'integer'),
  queryParameter('watch', 'Whether to watch for changes instead of listing the objects.', 'boolean'),
];
const deleteParameters = [
  queryParameter('dryRun', 'All: process the request without storing the changes.'),
  queryParameter('gracePeriodSeconds', 'Time in seconds that the object has to terminate gracefully.', 'integer'),
  queryParameter('orphanDependents', 'Deprecated: use propagationPolicy.', 'boolean'),
  queryParameter('propagationPolicy', 'How dependent objects are deleted: Orphan, Background or Foreground.'),
];
const patchTypes = [
  'application/apply-patch+yaml',
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
];

function objectOperations(resource: Resource, subresource: string): JsonObject {
  const { id } = resource.schema;
  return {
    get: describeOperation(resource, 'get', [], id, operationIdOf('read', resource, subresource)),
    put: writeOperation(resource, 'put', operationIdOf('replace', resource, subresource)),
    patch: patchOperation(resource, operationIdOf('patch', resource, subresource)),
  };
}

function describeOperation(
  resource: Resource,
  action: string,
  parameters: readonly JsonObject[],
  responseId: string,
  operationId: string,
  requestBody?: JsonObject,
): JsonObject {
  return {
    tags: [operationTag(resource)],
    description: `${action} ${resource.kind}`,
    operationId,
    ...(parameters.length === 0 ? {} : { parameters }),
    ...(requestBody === undefined ? {} : { requestBody }),
    responses: {
      '200': { description: 'OK', content: responseContent(schemaReference(responseId, 'v3'), resource) },
      '401': { description: 'Unauthorized' },
    },
    'x-kubernetes-action': action,
    'x-kubernetes-group-version-kind': groupVersionKind(resource),
  };
}

const responseMediaTypes = ['application/json', 'application/yaml', 'application/vnd.kubernetes.protobuf'];

function responseContent(schema: JsonObject, { custom }: Resource): JsonObject {
  const types = custom ? responseMediaTypes.slice(0, 2) : responseMediaTypes;
  return Object.fromEntries(types.map((type) => [type, { schema }]));
}

function listOperation(resource: Resource, operationId: string): JsonObject {
  return describeOperation(resource, 'list', listParameters, `${resource.schema.id}List`, operationId);
}

function writeOperation(resource: Resource, action: 'post' | 'put', operationId: string): JsonObject {
  const { id } = resource.schema;
  const body = { required: true, content: { '*/*': { schema: schemaReference(id, 'v3') } } };
  return describeOperation(resource, action, writeParameters, id, operationId, body);
}

function patchOperation(resource: Resource, operationId: string): JsonObject {
  const schema = schemaReference(`${metaV1Package}.Patch`, 'v3');
  // Strategic merge patch is not supported for custom resources, which have no merge keys.
  const types = resource.custom ? patchTypes.slice(0, 3) : patchTypes;
  const force = queryParameter(
    'force',
    'Whether to take over fields from other managers (server-side apply only).',
    'boolean',
  );
  const body = { required: true, content: Object.fromEntries(types.map((type) => [type, { schema }])) };
  return describeOperation(resource, 'patch', [...writeParameters, force], resource.schema.id, operationId, body);
}

const metaV1Package = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const deleteOptionsBody = { content: { '*/*': { schema: schemaReference(`${metaV1Package}.DeleteOptions`, 'v3') } } };

function deleteOperation(resource: Resource): JsonObject {
  return describeOperation(
    resource,
    'delete',
    deleteParameters,
    `${metaV1Package}.Status`,
    operationIdOf('delete', resource),
    deleteOptionsBody,
  );
}

function deleteCollectionOperation(resource: Resource): JsonObject {
  const parameters = [...deleteParameters, ...listParameters.filter((parameter) => parameter['name'] !== 'watch')];
  const id = operationIdOf('deleteCollection', resource);
  return describeOperation(resource, 'deletecollection', parameters, `${metaV1Package}.Status`, id, deleteOptionsBody);
}
