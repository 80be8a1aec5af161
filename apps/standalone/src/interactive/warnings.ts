import type { Ingress } from '@wherry/api';
import { classOf, findUnsimulatedParts, simulatedIngress, unservedClassOf } from '@wherry/api/simulated-ingress';
import type { KubeObject } from '@wherry/apimachinery';
import { notSimulated } from '../runtime/pod-runtime.ts';

const gatewayResource = /^gateway\.networking\.k8s\.io\/(gateways|\w+routes)$/;

/** Returns the warnings for an object that a user writes. @param resource the group and the plural */
export function warnOfUnsimulated(resource: string, object: KubeObject): string[] {
  if (resource === 'networking.k8s.io/ingresses') return describeUnsimulatedIngress(object as Ingress);
  if (!gatewayResource.test(resource)) return [];
  return [notSimulated('a controller for Gateway API', 'Gateways and routes get no requests, but an Ingress does.')];
}

/** Returns a message for each way in which a real controller would treat an Ingress differently. */
export function describeUnsimulatedIngress(ingress: Ingress): string[] {
  const { className } = simulatedIngress;
  const name = classOf(ingress);
  const noController = `Wherry does not simulate the controller of the class ${name}.`;
  if (unservedClassOf(ingress) !== undefined) {
    return [`${noController} The Ingress gets no address and no requests, unless you use the class ${className}.`];
  }
  const messages = name === className ? [] : [`${noController} The class ${className} serves the Ingress instead.`];
  const parts = findUnsimulatedParts(ingress);
  const consequence = 'The Ingress only routes plain HTTP by host and path.';
  if (parts.length > 0) messages.push(notSimulated(parts.join(', '), consequence));
  return messages;
}
