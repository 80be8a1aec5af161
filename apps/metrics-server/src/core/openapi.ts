import { metricsGroup, metricsVersions } from './metrics-objects.ts';

const prefix = 'io.k8s.metrics.pkg.apis.metrics';
const text = (description: string): object => ({ type: 'string', description });
const listOf = (items: object, description: string): object => ({ type: 'array', items, description });

/** Fields that the metrics of nodes and pods have in common. */
const measured = {
  apiVersion: text('APIVersion defines the versioned schema of this representation of an object.'),
  kind: text('Kind is a string value representing the REST resource this object represents.'),
  metadata: { type: 'object', description: "Standard object's metadata: name, namespace and labels." },
  timestamp: { ...text('The end of the interval in which the metrics were collected.'), format: 'date-time' },
  window: text('The length of the interval in which the metrics were collected.'),
};
const usage = {
  type: 'object',
  additionalProperties: { type: 'string' },
  description: 'The CPU usage is the average over the interval, the memory usage is the working set at its end.',
};

/** Returns the schemas by kind. `references` is the prefix of references to other schemas. */
function schemas(version: string, references: string): Record<string, object> {
  const reference = (kind: string): object => ({ $ref: `${references}${prefix}.${version}.${kind}` });
  const list = (kind: string, description: string): object => ({
    type: 'object',
    description,
    required: ['items'],
    properties: {
      apiVersion: measured.apiVersion,
      kind: measured.kind,
      metadata: { type: 'object', description: 'Standard list metadata.' },
      items: listOf(reference(kind), `List of ${kind}.`),
    },
  });
  return {
    ContainerMetrics: {
      type: 'object',
      description: 'ContainerMetrics sets resource usage metrics of a container.',
      required: ['name', 'usage'],
      properties: { name: text('Container name corresponding to the one from pod.spec.containers.'), usage },
    },
    NodeMetrics: {
      type: 'object',
      description: 'NodeMetrics sets resource usage metrics of a node.',
      required: ['timestamp', 'window', 'usage'],
      properties: { ...measured, usage },
    },
    NodeMetricsList: list('NodeMetrics', 'NodeMetricsList is a list of NodeMetrics.'),
    PodMetrics: {
      type: 'object',
      description: 'PodMetrics sets resource usage metrics of a pod.',
      required: ['timestamp', 'window', 'containers'],
      properties: {
        ...measured,
        containers: listOf(
          reference('ContainerMetrics'),
          'Metrics for all containers are collected within the same time window.',
        ),
      },
    },
    PodMetricsList: list('PodMetrics', 'PodMetricsList is a list of PodMetrics.'),
  };
}

const pathParameter = (name: string): Parameter => ({ name, in: 'path', required: true });
const queryParameters: readonly Parameter[] = ['labelSelector', 'fieldSelector'].map((name) => ({ name, in: 'query' }));

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
}

interface Operation {
  readonly action: 'get' | 'list';
  readonly kind: string;
  readonly parameters: readonly Parameter[];
}

/** The operations by their path below that of a version. */
const operations: Readonly<Record<string, Operation>> = {
  '/nodes': { action: 'list', kind: 'NodeMetrics', parameters: queryParameters },
  '/nodes/{name}': { action: 'get', kind: 'NodeMetrics', parameters: [pathParameter('name')] },
  '/pods': { action: 'list', kind: 'PodMetrics', parameters: queryParameters },
  '/namespaces/{namespace}/pods': {
    action: 'list',
    kind: 'PodMetrics',
    parameters: [pathParameter('namespace'), ...queryParameters],
  },
  '/namespaces/{namespace}/pods/{name}': {
    action: 'get',
    kind: 'PodMetrics',
    parameters: [pathParameter('name'), pathParameter('namespace')],
  },
};

function paths(
  version: string,
  responseOf: (schema: string) => object,
  parameterOf: (parameter: Parameter) => object,
): object {
  return Object.fromEntries(
    Object.entries(operations).map(([path, { action, kind, parameters }]) => {
      const schema = `${prefix}.${version}.${kind}${action === 'list' ? 'List' : ''}`;
      const responses = { 200: { description: 'OK', ...responseOf(schema) } };
      const gvk = { group: metricsGroup, version, kind };
      const extensions = { 'x-kubernetes-action': action, 'x-kubernetes-group-version-kind': gvk };
      return [
        `/apis/${metricsGroup}/${version}${path}`,
        { get: { parameters: parameters.map(parameterOf), responses, ...extensions } },
      ];
    }),
  );
}

function named(version: string, definitions: Readonly<Record<string, object>>): Record<string, object> {
  return Object.fromEntries(
    Object.entries(definitions).map(([kind, schema]) => {
      const gvk =
        kind === 'ContainerMetrics'
          ? {}
          : { 'x-kubernetes-group-version-kind': [{ group: metricsGroup, version, kind }] };
      return [`${prefix}.${version}.${kind}`, { ...schema, ...gvk }];
    }),
  );
}

const info = { title: 'Kubernetes metrics-server', version: metricsVersions[0] };

export function openApiV2(): object {
  const references = '#/definitions/';
  const type = { type: 'string', uniqueItems: true };
  const document = { swagger: '2.0', info, paths: {}, definitions: {} };
  for (const version of metricsVersions) {
    const ofVersion = paths(
      version,
      (schema) => ({ schema: { $ref: references + schema } }),
      (parameter) => ({ ...parameter, ...type }),
    );
    Object.assign(document.paths, ofVersion);
    Object.assign(document.definitions, named(version, schemas(version, references)));
  }
  return document;
}

export function openApiV3(version: string): object {
  const references = '#/components/schemas/';
  return {
    openapi: '3.0.0',
    info,
    paths: paths(
      version,
      (schema) => ({ content: { 'application/json': { schema: { $ref: references + schema } } } }),
      (parameter) => ({ ...parameter, schema: { type: 'string' } }),
    ),
    components: { schemas: named(version, schemas(version, references)) },
  };
}
