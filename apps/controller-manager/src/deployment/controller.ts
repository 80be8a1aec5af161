import { deployments, pods, replicaSets, type Pod, type ReplicaSet } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf } from '@wherry/client';
import { controlledOrMatchingObjects, ownerKeysOf } from '../ownership/candidates.ts';
import { claimObjects } from '../ownership/claim.ts';
import { changeInput, objectInput, type Cache, type Controller } from '../runner/controller.ts';
import { usesRollingUpdate } from './bounds.ts';
import { reconcileDeployment, type DeploymentView } from './reconcile.ts';

export function deploymentController(workers: number): Controller<DeploymentView> {
  return {
    name: 'deployment-controller',
    component: 'deployment-controller',
    workers,
    inputs: [
      objectInput(deployments, (deployment) => [keyOf(deployment)]),
      objectInput(replicaSets, (set, cache) => ownerKeysOf(deployments, set, cache)),
      // The strategy Recreate waits until the last old pod is deleted.
      changeInput(pods, (old, pod, cache) =>
        old !== undefined && pod === undefined ? deploymentsWaitingFor(old, cache) : [],
      ),
    ],
    outputs: {
      'deployments.apps': ['patch', 'status'],
      'replicasets.apps': ['create', 'update', 'patch', 'delete'],
    },
    reportsFailures: true,
    async view(key, { cache, live, failure }) {
      const deployment = cache.get(deployments, key);
      if (deployment === undefined) return undefined;
      const { claimed, patches } = claimObjects(
        deployment,
        deployments,
        controlledOrMatchingObjects(deployment, replicaSets, cache),
        replicaSets,
      );
      const nameTaken = failure?.verb === 'create' && failure.reason === 'AlreadyExists';
      return {
        deployment,
        sets: claimed,
        claims: patches,
        pods: usesRollingUpdate(deployment) ? [] : podsOf(claimed, cache),
        failure,
        taken: nameTaken ? await live.get(replicaSets, failure.namespace, failure.name) : undefined,
      };
    },
    reconcile: reconcileDeployment,
  };
}

/** Returns the key of the pod's Deployment if its strategy is Recreate. */
function deploymentsWaitingFor(pod: Pod, cache: Cache): string[] {
  const owner = controllerOf(pod);
  if (owner?.kind !== 'ReplicaSet') return [];
  const set = cache.get(replicaSets, `${pod.metadata.namespace ?? ''}/${owner.name}`);
  if (set === undefined || set.metadata.uid !== owner.uid) return [];
  return ownerKeysOf(deployments, set, cache).filter((key) => {
    const deployment = cache.get(deployments, key);
    return deployment !== undefined && !usesRollingUpdate(deployment);
  });
}

function podsOf(sets: readonly ReplicaSet[], cache: Cache): Pod[] {
  return sets.flatMap((set) => cache.byIndex(pods, 'owner', set.metadata.uid ?? ''));
}
