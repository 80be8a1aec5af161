import { addOnNames, deployments, nodes, pods, isNodeReady, type Deployment, type Node } from '@wherry/api';
import { deepEqual, labelSelectorRequirements } from '@wherry/apimachinery';
import { type Cache, changeInput, type Controller, objectInput } from '../runner/controller.ts';
import { selectPods } from '../runner/select-pods.ts';
import { type MoveBackOff, reconcileRedundancy, type RedundancyView } from './reconcile.ts';

const namespace = 'kube-system';

/** Keeps the pods of add-ons such as DNS on two nodes. The keys are names of Deployments in kube-system. */
export function addOnRedundancyController(): Controller<RedundancyView, MoveBackOff> {
  return {
    name: 'add-on-redundancy-controller',
    component: 'add-on-redundancy-controller',
    workers: 1,
    inputs: [
      objectInput(deployments, (deployment) => (isRedundant(deployment) ? [deployment.metadata.name] : [])),
      changeInput(nodes, (old, node, cache) => (deepEqual(factsOf(old), factsOf(node)) ? [] : allKeys(cache))),
      objectInput(pods, ({ metadata }, cache) => (metadata.namespace === namespace ? allKeys(cache) : [])),
    ],
    outputs: { 'deployments.apps': ['patch'], pods: ['delete'] },
    async view(name, { cache, live, memory }) {
      // Cached objects have no managed fields.
      const deployment = await live.get(deployments, namespace, name);
      if (deployment === undefined || !isRedundant(deployment)) return undefined;
      const selector = labelSelectorRequirements(deployment.spec.selector);
      return selector && { deployment, nodes: cache.list(nodes), pods: selectPods(cache, namespace, selector), memory };
    },
    reconcile: reconcileRedundancy,
  };
}

function isRedundant({ metadata }: Deployment): boolean {
  return (
    metadata.namespace === namespace &&
    metadata.deletionTimestamp === undefined &&
    metadata.annotations?.[addOnNames.redundantAnnotation] === 'true'
  );
}

function allKeys(cache: Cache): string[] {
  const redundant = cache.byIndex(deployments, 'namespace', namespace).filter(isRedundant);
  return redundant.map(({ metadata }) => metadata.name);
}

/** Returns the parts of a node that decide whether it accepts a pod. */
function factsOf(node: Node | undefined): unknown {
  return node && { labels: node.metadata.labels, spec: node.spec, isReady: isNodeReady(node) };
}
