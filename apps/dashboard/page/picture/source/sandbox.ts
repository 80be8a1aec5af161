import { host } from '../../client/host.ts';
import { createObject, deleteObject, listObjects } from '../../client/objects.ts';
import type { KubeObject, ResourceRef } from '../../client/resource.ts';

const namespaces: ResourceRef = { group: '', version: 'v1', plural: 'namespaces' };
export const deployments: ResourceRef = { group: 'apps', version: 'v1', plural: 'deployments' };
export const services: ResourceRef = { group: '', version: 'v1', plural: 'services' };
export const pods: ResourceRef = { group: '', version: 'v1', plural: 'pods' };

/**
 * Label of the namespaces that the tour and the lessons create. With it, a later visit finds and deletes abandoned
 * ones.
 */
const label = 'dashboard.wherry.io/lesson';
/**
 * The image of all lessons, of which they use only Node.js. Each host of a Wherry cluster builds it, so no registry is
 * needed.
 */
export const lessonImage = 'wherry/dashboard:1';
const port = 8080;
const webServer = `http.createServer((request, response) => response.end('Hello')).listen(${port}, () => console.log('listening on ${port}'))`;

const controlPlane = 'node-role.kubernetes.io/control-plane';
/** After `wherry init`, the only node is a control plane with a taint. Lessons may use it, but prefer workers. */
const placement = {
  tolerations: [{ key: controlPlane, operator: 'Exists', effect: 'NoSchedule' }],
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 100, preference: { matchExpressions: [{ key: controlPlane, operator: 'DoesNotExist' }] } },
      ],
    },
  },
};

/** Creates a namespace with a unique name for a lesson. @returns the name */
export async function openSandbox(lesson: string): Promise<string> {
  const metadata = { name: '', generateName: `${lesson}-`, labels: { [label]: lesson } };
  const created = await createObject(namespaces, { apiVersion: 'v1', kind: 'Namespace', metadata });
  return created.metadata.name;
}

/** Returns the namespace of a lesson that is still running. */
export async function findSandbox(lesson: string): Promise<string | undefined> {
  const { items } = await listObjects(namespaces, { labelSelector: `${label}=${lesson}` });
  return items.find(({ metadata }) => metadata.deletionTimestamp === undefined)?.metadata.name;
}

/** Deletes the namespace with all that is in it. */
export async function closeSandbox(name: string): Promise<void> {
  await deleteObject({ ...namespaces, name });
}

/** Age after which the namespace of a lesson counts as abandoned and is deleted. */
const maxLessonMs = 3_600_000;

/** Deletes abandoned namespaces of lessons. They remain if the user closes the tab during a lesson. */
export async function removeForgotten(): Promise<void> {
  const { items } = await listObjects(namespaces, { labelSelector: `${label} in (tour,exercise)` });
  const left = items.filter(({ metadata: { creationTimestamp = '', deletionTimestamp } }) => {
    return deletionTimestamp === undefined && host.nowMs() - Date.parse(creationTimestamp) > maxLessonMs;
  });
  await Promise.all(left.map(({ metadata }) => closeSandbox(metadata.name)));
}

/** A small web server. */
export interface App {
  readonly name: string;
  readonly replicas?: number;
  /** JavaScript that runs before the server starts. */
  readonly script?: string;
  /** Additional fields for the spec of the pods. */
  readonly pod?: object;
  /** Additional fields for the container. */
  readonly container?: object;
  /** Behaviour of the pods on simulated nodes. It replaces the script there. */
  readonly simulated?: object;
}

/** Returns the Deployment of an app. Its pods have the label `app`, and pass the Pod Security level `restricted`. */
export function deployment(namespace: string, app: App): KubeObject {
  const { name, replicas = 1, script = '', pod, container, simulated } = app;
  const labels = { app: name };
  const behaviour = { listen: [port], log: [`listening on ${port}`], ...simulated };
  const annotations = { 'simulated.wherry.io/behaviour': JSON.stringify(behaviour) };
  const web = {
    name: 'web',
    image: lessonImage,
    imagePullPolicy: 'Never',
    command: ['node', '-e', `${script}${webServer}`],
    ports: [{ containerPort: port }],
    readinessProbe: { httpGet: { path: '/', port }, periodSeconds: 2, timeoutSeconds: 5 },
    resources: { requests: { cpu: '10m', memory: '32Mi' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    ...container,
  };
  const securityContext = { runAsNonRoot: true, runAsUser: 65_534, seccompProfile: { type: 'RuntimeDefault' } };
  // Lessons should not wait for pods that ignore the request to stop.
  const spec = { terminationGracePeriodSeconds: 1, securityContext, containers: [web], ...placement, ...pod };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace, labels },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels, annotations }, spec } },
  };
}

/** Returns the Service for the app of the same name. */
export function service(namespace: string, name: string): KubeObject {
  const spec = { selector: { app: name }, ports: [{ port: 80, targetPort: port }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace }, spec };
}
