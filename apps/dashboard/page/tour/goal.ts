import type { Deployment, EndpointSlice, ResourceQuota } from '@wherry/api';
import { quantityValue } from '@wherry/apimachinery';
import { explainConnection } from '@wherry/diagnosis';
import { listObjects } from '../client/objects.ts';
import { request } from '../client/request.ts';
import { readCluster } from '../diagnosis/read-cluster.ts';
import { deployments, pods } from '../picture/source/sandbox.ts';

/** The state of the cluster in which an exercise is solved. */
export type Goal =
  /** All pods of the app are ready and up to date. */
  | { readonly type: 'ready' }
  /** The Service of the app has a ready endpoint. */
  | { readonly type: 'endpoints' }
  /** The quotas of the namespace allow a number of pods. */
  | { readonly type: 'quota'; readonly pods: number }
  /** A pod of the app `from` can connect to a port of the app's Service. */
  | { readonly type: 'connection'; readonly from: string; readonly port: number }
  /** The service account of the app has a permission in the core group. */
  | { readonly type: 'access'; readonly verb: string; readonly resource: string };

export interface Verdict {
  readonly isRepaired: boolean;
  /** A sentence for the user about the current state of the cluster. It does not name the cause. */
  readonly state: string;
}

/** An app, whose Deployment, Service and service account have the same name. */
interface Target {
  readonly namespace: string;
  readonly name: string;
}

export async function checkGoal(goal: Goal, target: Target): Promise<Verdict> {
  const { namespace, name } = target;
  switch (goal.type) {
    case 'ready': {
      const { items } = await listObjects<Deployment>(deployments, {
        namespace,
        fieldSelector: `metadata.name=${name}`,
      });
      return judgeDeployment(items[0]);
    }
    case 'endpoints':
      return verdict(await hasEndpoints(target), 'The Service leads to the pod', 'The Service has no addresses');
    case 'quota':
      return verdict(await hasRoom(namespace, goal.pods), `There is room for ${goal.pods} pods`, 'A pod is missing');
    case 'connection':
      return verdict(
        await canConnect(goal, target),
        `${goal.from} reaches ${name}`,
        `${goal.from} does not reach ${name}`,
      );
    case 'access': {
      const action = `${goal.verb} ${goal.resource}`;
      return verdict(await hasAccess(goal, target), `${name} may ${action}`, `${name} may not ${action}`);
    }
  }
}

/** Checks whether the pods of a Deployment are ready and up to date. */
export function judgeDeployment(deployment: Deployment | undefined): Verdict {
  if (deployment === undefined) return { isRepaired: false, state: 'The Deployment is gone' };
  const {
    metadata,
    spec: { replicas = 1 },
    status = {},
  } = deployment;
  if (replicas === 0) return { isRepaired: false, state: 'The Deployment wants no pod now, and one is needed' };
  const { readyReplicas: ready = 0, updatedReplicas: updated = 0, replicas: all = 0, observedGeneration = 0 } = status;
  const isCurrent = observedGeneration >= (metadata.generation ?? 0);
  const isRepaired = isCurrent && ready >= replicas && updated === replicas && all === replicas;
  return { isRepaired, state: `Ready pods: ${ready} of ${replicas}` };
}

function verdict(isRepaired: boolean, repaired: string, broken: string): Verdict {
  return { isRepaired, state: isRepaired ? repaired : broken };
}

async function hasEndpoints({ namespace, name }: Target): Promise<boolean> {
  const resource = { group: 'discovery.k8s.io', version: 'v1', plural: 'endpointslices' };
  const labelSelector = `kubernetes.io/service-name=${name}`;
  const { items } = await listObjects<EndpointSlice>(resource, { namespace, labelSelector });
  return items.flatMap(({ endpoints }) => endpoints ?? []).some(({ conditions }) => conditions?.ready !== false);
}

/** Reads the quotas instead of counting pods, because a ReplicaSet waits for up to minutes before its next attempt. */
async function hasRoom(namespace: string, count: number): Promise<boolean> {
  const { items } = await listObjects<ResourceQuota>(
    { group: '', version: 'v1', plural: 'resourcequotas' },
    { namespace },
  );
  return items.every(({ spec }) => quantityValue(spec?.hard?.['pods'] ?? String(count)) >= count);
}

async function canConnect(goal: { from: string; port: number }, target: Target): Promise<boolean> {
  const { namespace, name } = target;
  const { items } = await listObjects(pods, { namespace, labelSelector: `app=${goal.from}` });
  const client = items.find(({ metadata }) => metadata.deletionTimestamp === undefined);
  if (client === undefined || !(await hasEndpoints(target))) return false;
  const from = { namespace, name: client.metadata.name };
  return explainConnection(await readCluster(namespace), { from, to: `${name}:${goal.port}` }).allowed;
}

async function hasAccess({ verb, resource }: { verb: string; resource: string }, target: Target): Promise<boolean> {
  const { namespace, name } = target;
  const spec = {
    user: `system:serviceaccount:${namespace}:${name}`,
    groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
    resourceAttributes: { namespace, verb, resource },
  };
  const path = `/apis/authorization.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/localsubjectaccessreviews`;
  const body = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'LocalSubjectAccessReview',
    metadata: { namespace },
    spec,
  };
  return (await request<{ status: { allowed: boolean } }>('POST', path, { body })).status.allowed;
}
