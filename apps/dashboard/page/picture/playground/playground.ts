import { createObject, deleteObject, getObject, listObjects, patchObject } from '../../client/objects.ts';
import type { KubeObject } from '../../client/resource.ts';
import {
  closeSandbox,
  deployment,
  deployments,
  findSandbox,
  openSandbox,
  pods,
  service,
  services,
} from '../source/sandbox.ts';

const lesson = 'playground';
const name = 'web';
const firstReplicas = 3;
/** Maximum number of pods that the user can create with the buttons. More pods would not fit into the picture. */
export const maxReplicas = 12;

interface Deployment extends KubeObject {
  spec: { replicas?: number };
}

/**
 * A small application for experiments: the user changes it, and the picture shows the messages. It runs in its own
 * namespace.
 */
export const playground = {
  /** Returns the namespace of the application if it is already running. */
  find: (): Promise<string | undefined> => findSandbox(lesson),

  async start(): Promise<string> {
    const namespace = await openSandbox(lesson);
    await createObject(services, service(namespace, name));
    await createObject(deployments, deployment(namespace, { name, replicas: firstReplicas }));
    return namespace;
  },

  async addPod(namespace: string): Promise<void> {
    const ref = { ...deployments, namespace, name };
    const { replicas = 1 } = (await getObject<Deployment>(ref)).spec;
    await patchObject(ref, { spec: { replicas: Math.min(maxReplicas, replicas + 1) } });
  },

  /** Deletes the oldest pod, so that the user can see how the cluster replaces it. */
  async deletePod(namespace: string): Promise<void> {
    const { items } = await listObjects(pods, { namespace });
    const running = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    const age = ({ metadata }: KubeObject): string => metadata.creationTimestamp ?? '';
    const [oldest] = running.toSorted((a, b) => (age(a) < age(b) ? -1 : 1));
    if (oldest !== undefined) await deleteObject({ ...pods, namespace, name: oldest.metadata.name });
  },

  /** Changes the pods' template, so that a rolling update replaces all of them. */
  async update(namespace: string): Promise<void> {
    const annotations = { 'dashboard.wherry.io/version': new Date().toISOString() };
    await patchObject({ ...deployments, namespace, name }, { spec: { template: { metadata: { annotations } } } });
  },

  remove: (namespace: string): Promise<void> => closeSandbox(namespace),
};
