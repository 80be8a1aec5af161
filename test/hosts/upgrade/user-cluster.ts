import { fileURLToPath } from 'node:url';
import { changes, type Kubectl, type Recorded, recordAll } from './recorded.ts';

const namespace = 'kept';
/** Time for pods that were not ready for a moment, and for the controllers that count them. */
const settleMs = 20_000;
const versions = ['v1', 'v1beta1'] as const;
export const boatsPath = '/apis/upgrade.example.com';
export const settings = `/api/v1/namespaces/${namespace}/configmaps`;

/** The state of a cluster that its users can see. */
export interface Observed {
  objects: Recorded[];
  /** The content of the volume of each pod with a claim, which has a line for each start. */
  starts: string[];
  /** The custom resources in each served version. */
  boats: Recorded[][];
  /** The resourceVersion of a list of ConfigMaps, from which a watch can resume. */
  revision: string;
}

/** Creates the objects in workload.yaml and boats.yaml, and waits until all pods run. */
export async function deploy(kubectl: Kubectl): Promise<void> {
  const file = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
  const of = `--namespace=${namespace}`;
  await kubectl(['apply', `--filename=${file('workload.yaml')}`]);
  await kubectl(['create', 'job', 'report', '--from=cronjob/report', of]);
  await kubectl(['wait', '--for=condition=Established', 'crd/boats.upgrade.example.com', '--timeout=60s']);
  await kubectl(['apply', `--filename=${file('boats.yaml')}`]);
  for (const workload of ['deployment/web', 'statefulset/log'])
    await kubectl(['rollout', 'status', workload, of, '--timeout=120s']);
  await kubectl(['wait', '--for=condition=Complete', 'job/report', of, '--timeout=60s']);
}

export async function observe(kubectl: Kubectl): Promise<Observed> {
  const list = async (path: string): Promise<{ metadata: { resourceVersion: string }; items: Recorded[] }> =>
    JSON.parse(await kubectl(['get', `--raw=${path}`]));
  const boats = await Promise.all(versions.map((version) => list(`${boatsPath}/${version}/boats`)));
  const { metadata } = await list(settings);
  return {
    objects: await recordAll(kubectl),
    starts: await Promise.all(['log-0', 'log-1'].map((pod) => startsOf(kubectl, pod))),
    boats: boats.map(({ items }) => items),
    revision: metadata.resourceVersion,
  };
}

/** Observes the cluster after an upgrade, until it is equal to the state before or `settleMs` have passed. */
export async function observeSettled(kubectl: Kubectl, before: Observed): Promise<Observed> {
  // Without the server of metrics.k8s.io, which this version adds, kubectl cannot list all resources.
  await kubectl(['wait', '--for=condition=Available', 'apiservice', '--all', '--timeout=120s']);
  const deadline = Date.now() + settleMs;
  for (;;) {
    const observed = await observe(kubectl);
    if (changes(before.objects, observed.objects).length === 0 || Date.now() > deadline) return observed;
  }
}

export function startsOf(kubectl: Kubectl, pod: string): Promise<string> {
  return kubectl(['exec', `--namespace=${namespace}`, pod, '--', 'cat', '/data/starts']);
}
