// The installer of add-ons gives the add-on `load-balancer` no replicas while it has no work. A controller starts it.

import type { Deployment } from '../../types/apps.ts';
import type { Node } from '../../types/core/node.ts';
import type { Service } from '../../types/core/service.ts';
import { addOnNames } from './add-ons.ts';
import { isOwnLoadBalancerClass, isUninitialized, loadBalancer } from './load-balancer.ts';

export interface LoadBalancerAddOnView {
  /** The Deployment with its managed fields, or undefined before its creation. */
  readonly deployment: Deployment | undefined;
  readonly services: readonly Service[];
  readonly nodes: readonly Node[];
}

type FieldSet = { readonly [key: string]: FieldSet } | undefined;

export const loadBalancerDeployment = { namespace: 'kube-system', name: 'cloud-controller-manager' } as const;
/** The ConfigMap with the pool of addresses. */
export const loadBalancerPoolConfig = { namespace: 'kube-system', name: 'load-balancer' } as const;

export function isLoadBalancerDeployment({ metadata }: Deployment): boolean {
  return metadata.namespace === loadBalancerDeployment.namespace && metadata.name === loadBalancerDeployment.name;
}

/** Whether the Deployment is that of the add-on, and has no replicas only because it has had no work. */
export function isIdleLoadBalancer(deployment: Deployment): boolean {
  return (
    isLoadBalancerDeployment(deployment) &&
    deployment.spec.replicas === 0 &&
    isOnlyFromManifest(deployment, '.spec.replicas')
  );
}

/** Whether the add-on has work. Changed containers count as work, because they may have another provider. */
export function needsLoadBalancerPod({ deployment, services, nodes }: LoadBalancerAddOnView): boolean {
  const isChanged = deployment !== undefined && !isOnlyFromManifest(deployment, '.spec.template.spec.containers');
  return isChanged || services.some(isServedByAddOn) || nodes.some(isUninitialized);
}

/** Whether the add-on must provide or remove a load balancer for the Service. */
export function isServedByAddOn(service: Service): boolean {
  const hasFinalizer = service.metadata.finalizers?.includes(loadBalancer.finalizer) === true;
  return (service.spec.type === 'LoadBalancer' || hasFinalizer) && isOwnLoadBalancerClass(service);
}

/** Whether the installer of add-ons is the only manager of a field and of the fields below it. */
export function isOnlyFromManifest({ metadata }: Deployment, path: string): boolean {
  const names = path.split('.').slice(1);
  const managers = (metadata.managedFields ?? []).filter(
    ({ fieldsV1 }) => names.reduce((fields, name) => fields?.[`f:${name}`], fieldsV1 as FieldSet) !== undefined,
  );
  return managers.length > 0 && managers.every(({ manager }) => manager === addOnNames.fieldManager);
}
