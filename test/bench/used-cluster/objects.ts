import { randomBytes } from 'node:crypto';
import {
  type CustomResourceDefinition,
  customResourceDefinitions,
  deployments,
  namespaces,
  type PodSpec,
  type Resource,
  secrets,
  serviceAccounts,
  services,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { eventually } from '../../harness/wait.ts';
import { deploymentOf, serviceOf } from '../large-cluster/workloads.ts';
import { widgetsOf } from '../load/bench-definition.ts';

/** Helm keeps this many revisions of a release. */
const helmRevisions = 10;
const compressedChartBytes = 30_000;
export const timeoutMs = 600_000;

export function apply<T extends KubeObject>(client: RestClient, resource: Resource<T>, object: T): Promise<T> {
  const { name, namespace } = object.metadata;
  return client.resource(resource).patch(name, object, { type: 'apply', namespace, fieldManager: 'gitops' });
}

/** Resolves when all kinds are served. */
export async function installDefinitions(
  client: RestClient,
  definitions: readonly CustomResourceDefinition[],
): Promise<void> {
  for (const definition of definitions) await apply(client, customResourceDefinitions, definition);
  for (const definition of definitions) await eventually(() => client.resource(widgetsOf(definition)).list());
}

/** Resolves when pods can be created in the namespace. */
export async function createNamespace(client: RestClient, namespace: string): Promise<void> {
  await client.resource(namespaces).create({ metadata: { name: namespace } });
  await eventually(() => client.resource(serviceAccounts).get('default', { namespace }));
}

export interface Release {
  readonly namespace: string;
  readonly name: string;
  readonly replicas: number;
  readonly podSpec: PodSpec;
}

/** Creates a Deployment, its Service and the Secrets with Helm's history. Resolves when the pods are available. */
export async function installRelease(client: RestClient, release: Release): Promise<void> {
  const { namespace, name, replicas, podSpec } = release;
  for (let version = 1; version <= helmRevisions; version++) {
    const labels = { owner: 'helm', name, version: String(version) };
    await client.resource(secrets).create({
      metadata: { name: `sh.helm.release.v1.${name}.v${version}`, namespace, labels },
      type: 'helm.sh/release.v1',
      stringData: { release: randomBytes(compressedChartBytes).toString('base64') },
    });
  }
  await client.resource(services).create(serviceOf(namespace, name));
  await client.resource(deployments).create(deploymentOf(namespace, name, replicas, podSpec));
  const isAvailable = async (): Promise<boolean> => {
    const { status } = await client.resource(deployments).get(name, { namespace });
    return status?.availableReplicas === replicas;
  };
  await eventually(`${namespace}/${name} is available`, isAvailable, timeoutMs);
}
