import type { KubeObject } from '@wherry/apimachinery';
import type { ConfigMap, Node } from '@wherry/api';
import {
  customResource,
  Informer,
  ResourceClient,
  type InformerOptions,
  type RequestSender,
  type RestClient,
} from '@wherry/client';

type ErrorHandler = (resource: string, error: unknown, delayMs: number) => void;

/** The informers of the metrics server. */
export interface ClusterWatch {
  readonly nodes: Informer<Node>;
  /** The cached pods have only metadata. */
  readonly pods: Informer<KubeObject>;
  readonly authentication: Informer<ConfigMap>;
}

// These descriptions have no schemas, because the schemas of all kinds take several MB.
const core = { group: '', version: 'v1' };
const nodes = customResource<Node>({ ...core, kind: 'Node', plural: 'nodes', namespaced: false });
const pods = customResource<KubeObject>({ ...core, kind: 'Pod', plural: 'pods' });
const configMaps = customResource<ConfigMap>({ ...core, kind: 'ConfigMap', plural: 'configmaps' });

/** Name of the index of pods by namespace. */
export const namespaceIndex = 'namespace';

/** Creates the informers. @param nodeSelector label selector for nodes, or empty for all nodes */
export function watchCluster(client: RestClient, nodeSelector: string, onError: ErrorHandler): ClusterWatch {
  const options = <T extends KubeObject>(resource: string, more: InformerOptions<T>): InformerOptions<T> => ({
    onError: (error, delayMs) => onError(resource, error, delayMs),
    ...more,
  });
  return {
    nodes: new Informer(
      client,
      nodes,
      options('nodes', { transform: withoutUnusedFields, labelSelector: nodeSelector || undefined }),
    ),
    pods: new Informer(
      metadataClient(client),
      pods,
      options('pods', {
        transform: withLabelsOnly,
        indexers: { [namespaceIndex]: ({ metadata }) => [metadata.namespace ?? ''] },
      }),
    ),
    authentication: new Informer(
      client,
      configMaps,
      options('configmaps', {
        namespace: 'kube-system',
        fieldSelector: 'metadata.name=extension-apiserver-authentication',
      }),
    ),
  };
}

/** Returns a client that requests only the metadata of objects. For a pod, this is about a fifth of the data. */
function metadataClient(client: RestClient): Pick<RestClient, 'resource'> {
  const accept = (kind: string): string => `application/json;as=${kind};g=meta.k8s.io;v=v1`;
  const sender: RequestSender = {
    request: (request) => client.request({ ...request, accept: accept('PartialObjectMetadataList') }),
    stream: (request) => client.stream({ ...request, accept: accept('PartialObjectMetadata') }),
  };
  return { resource: (resource) => new ResourceClient(sender, resource) };
}

function withoutUnusedFields({ metadata, spec, status }: Node): Node {
  const { name, uid, resourceVersion, labels, annotations } = metadata;
  const { addresses, daemonEndpoints } = status ?? {};
  const used = { addresses, daemonEndpoints };
  return {
    metadata: { name, uid, resourceVersion, labels, annotations },
    spec: { podCIDR: spec.podCIDR },
    status: used,
  };
}

function withLabelsOnly({ metadata }: KubeObject): KubeObject {
  const { name, namespace, uid, resourceVersion, labels } = metadata;
  return { metadata: { name, namespace, uid, resourceVersion, labels } };
}
