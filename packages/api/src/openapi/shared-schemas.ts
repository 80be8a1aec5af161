export type JsonObject = { [key: string]: unknown };
/** References to definitions start with `#/components/schemas/` in v3 and with `#/definitions/` in v2. */
export type OpenApiVersion = 'v3' | 'v2';

export function schemaReference(id: string, version: OpenApiVersion): JsonObject {
  return { $ref: `${version === 'v3' ? '#/components/schemas/' : '#/definitions/'}${id}` };
}

const metaV1Package = 'io.k8s.apimachinery.pkg.apis.meta.v1';

export function listMetaSchema(version: OpenApiVersion): JsonObject {
  const value = schemaReference(`${metaV1Package}.ListMeta`, version);
  const description = 'Standard metadata of the list.';
  return version === 'v2' ? { ...value, description } : { description, default: {}, allOf: [value] };
}

/**
 * OpenAPI definitions that are not generated from the schema of a resource: basic types such as Quantity, and types
 * that the requests and responses of all resources use, such as ListMeta.
 */
export function sharedSchemas(version: OpenApiVersion): Record<string, JsonObject> {
  return {
    'io.k8s.apimachinery.pkg.api.resource.Quantity': {
      description: 'Exact number with an optional unit, such as 100m, 0.5, 128Mi or 1e3.',
      ...(version === 'v3' ? { oneOf: [{ type: 'string' }, { type: 'number' }] } : { type: 'string' }),
    },
    'io.k8s.apimachinery.pkg.util.intstr.IntOrString': {
      description: 'Number, or a string such as a name or a percentage.',
      ...(version === 'v3' ? { oneOf: [{ type: 'integer' }, { type: 'string' }] } : { type: 'string' }),
      format: 'int-or-string',
    },
    [`${metaV1Package}.Time`]: {
      type: 'string',
      format: 'date-time',
      description: 'Time in RFC 3339 format, in seconds.',
    },
    [`${metaV1Package}.MicroTime`]: {
      type: 'string',
      format: 'date-time',
      description: 'Time in RFC 3339 format, in microseconds.',
    },
    [`${metaV1Package}.FieldsV1`]: { type: 'object', description: 'Set of fields, as a tree of their names.' },
    'io.k8s.apimachinery.pkg.runtime.RawExtension': {
      type: 'object',
      description: 'Object of any kind, stored unchanged.',
    },
    [`${metaV1Package}.Patch`]: { type: 'object', description: 'Patch in the format of the content type.' },
    [`${metaV1Package}.ListMeta`]: {
      description: 'Metadata of lists.',
      type: 'object',
      properties: {
        continue: text('Token for the next page. Empty on the last page.'),
        remainingItemCount: integer('int64', 'Number of objects after this page, if known.'),
        resourceVersion: text('Version of the list. Use it to start a watch.'),
        selfLink: text('Deprecated: no longer set.'),
      },
    },
    [`${metaV1Package}.Preconditions`]: {
      description: 'Conditions that must be met before the object is deleted.',
      type: 'object',
      properties: {
        resourceVersion: text('Expected resourceVersion of the object.'),
        uid: text('Expected UID of the object.'),
      },
    },
    [`${metaV1Package}.DeleteOptions`]: deleteOptionsDefinition(version),
    [`${metaV1Package}.Status`]: statusDefinition(version),
    [`${metaV1Package}.StatusDetails`]: statusDetailsDefinition(version),
    [`${metaV1Package}.StatusCause`]: {
      description: 'Cause of an error.',
      type: 'object',
      properties: {
        field: text('Path of the field.'),
        message: text('Human-readable description of the cause.'),
        reason: text('Machine-readable description of the cause.'),
      },
    },
  };
}

function deleteOptionsDefinition(version: OpenApiVersion): JsonObject {
  const preconditions = schemaReference(`${metaV1Package}.Preconditions`, version);
  return {
    description: 'Options for deleting objects.',
    type: 'object',
    properties: {
      apiVersion: text('API group and version of this object.'),
      dryRun: {
        type: 'array',
        items: { type: 'string' },
        description: 'All: process the request without storing the changes.',
        'x-kubernetes-list-type': 'atomic',
      },
      gracePeriodSeconds: integer(
        'int64',
        'Time in seconds that the object has to terminate gracefully. 0 deletes it immediately.',
      ),
      ignoreStoreReadErrorWithClusterBreakingPotential: {
        type: 'boolean',
        description: 'Deletes an object whose stored value cannot be read, without admission and finalizers.',
      },
      kind: text('Kind of this object.'),
      orphanDependents: { type: 'boolean', description: 'Deprecated: use propagationPolicy.' },
      preconditions:
        version === 'v2'
          ? preconditions
          : { allOf: [preconditions], description: 'Conditions that must be met before the object is deleted.' },
      propagationPolicy: text('How dependent objects are deleted: Orphan, Background or Foreground.'),
    },
  };
}

function statusDefinition(version: OpenApiVersion): JsonObject {
  const details = schemaReference(`${metaV1Package}.StatusDetails`, version);
  return {
    description: 'Result of a request that returns no other object.',
    type: 'object',
    properties: {
      apiVersion: text('API group and version of this object.'),
      code: integer('int32', 'HTTP status code.'),
      details: version === 'v2' ? details : { allOf: [details], description: 'Details about the result.' },
      kind: text('Kind of this object.'),
      message: text('Human-readable description of the result.'),
      metadata: listMetaSchema(version),
      reason: text('Machine-readable reason for a failure.'),
      status: text('Status of the request: Success or Failure.'),
    },
    'x-kubernetes-group-version-kind': [{ group: '', kind: 'Status', version: 'v1' }],
  };
}

function statusDetailsDefinition(version: OpenApiVersion): JsonObject {
  return {
    description: 'Details about the error.',
    type: 'object',
    properties: {
      causes: {
        type: 'array',
        items:
          version === 'v2'
            ? schemaReference(`${metaV1Package}.StatusCause`, version)
            : { default: {}, allOf: [schemaReference(`${metaV1Package}.StatusCause`, version)] },
        description: 'Individual causes of the error.',
        'x-kubernetes-list-type': 'atomic',
      },
      group: text('API group of the object.'),
      kind: text('Kind of the object.'),
      name: text('Name of the object.'),
      retryAfterSeconds: integer('int32', 'Time in seconds to wait before a retry.'),
      uid: text('UID of the object.'),
    },
  };
}

function text(description: string): JsonObject {
  return { type: 'string', description };
}

function integer(format: string, description: string): JsonObject {
  return { type: 'integer', format, description };
}
