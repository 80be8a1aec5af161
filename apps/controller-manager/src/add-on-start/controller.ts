import { deployments, isUninitialized, nodes, services } from '@wherry/api';
import {
  isIdleLoadBalancer,
  isLoadBalancerDeployment,
  isServedByAddOn,
  type LoadBalancerAddOnView,
  loadBalancerDeployment,
  needsLoadBalancerPod,
} from '@wherry/api/load-balancer-add-on';
import { type Controller, objectInput } from '../runner/controller.ts';
import type { Plan } from '../runner/plan.ts';

const { namespace, name } = loadBalancerDeployment;
const key = `${namespace}/${name}`;

/**
 * Starts the pod of the add-on `load-balancer` when it first has work. The controller never stops the pod: after a
 * downgrade, the older installer would keep those 0 replicas as the change of a user.
 */
export function addOnStartController(): Controller<LoadBalancerAddOnView> {
  return {
    name: 'add-on-start-controller',
    component: 'add-on-start-controller',
    workers: 1,
    inputs: [
      objectInput(deployments, (deployment) => (isLoadBalancerDeployment(deployment) ? [key] : [])),
      objectInput(services, (service) => (isServedByAddOn(service) ? [key] : [])),
      objectInput(nodes, (node) => (isUninitialized(node) ? [key] : [])),
    ],
    outputs: { 'deployments.apps': ['patch'] },
    async view(_key, { cache, live }) {
      if (cache.get(deployments, key)?.spec.replicas !== 0) return undefined;
      // Cached objects have no managed fields.
      const deployment = await live.get(deployments, namespace, name);
      return { deployment, services: cache.list(services), nodes: cache.list(nodes) };
    },
    reconcile: startIfNeeded,
  };
}

function startIfNeeded(view: LoadBalancerAddOnView): Plan {
  const { deployment } = view;
  if (deployment === undefined || !isIdleLoadBalancer(deployment) || !needsLoadBalancerPod(view)) return {};
  const { uid, resourceVersion } = deployment.metadata;
  // The patch has the resource version, because a user may have set the number since.
  const patch = { metadata: { resourceVersion }, spec: { replicas: 1 } };
  return { patch: [{ resource: 'deployments.apps', namespace, name, uid, type: 'merge', patch }] };
}
