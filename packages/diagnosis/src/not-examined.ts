import type { Ingress, Pod, Service } from '@wherry/api';
import { findUnsimulatedParts } from '@wherry/api/simulated-ingress';
import type { KubeObject } from '@wherry/apimachinery';
import { ClusterView } from './cluster-view.ts';
import { keyOf, refOf, type ObjectRef } from './finding.ts';
import { hasSelector, podsOfService, portOfProbe, resolvePort, targetPortOf } from './network/services.ts';
import { listeningPorts } from './network/stock-servers.ts';
import { allContainers } from './repairs/pod-templates.ts';
import { hasSimulatedIngress, isUnsimulatedContainer } from './simulation.ts';
import type { Snapshot } from './snapshot.ts';
import { listNames, titleOf } from './wording.ts';

const fieldsNotice = /^Wherry does not simulate the fields? ([\w., ]+?)\. /;

/** Names the containers, fields and ports that a snapshot cannot judge: those of a namespace or an object, or else all. */
export function describeNotExamined(snapshot: Snapshot, about?: ObjectRef): string[] {
  const view = new ClusterView(snapshot);
  const isAsked = (object: KubeObject): boolean => {
    if (about === undefined) return true;
    if (about.kind === 'Namespace') return object.metadata.namespace === about.name;
    return [object, view.ownerOf(object), view.topOf(object)].some((one) => one && keyOf(refOf(one)) === keyOf(about));
  };
  const services = view.list('Service').filter(hasSelector).filter(isAsked);
  const pods = new Set([...view.list('Pod').filter(isAsked), ...services.flatMap((one) => podsOfService(view, one))]);
  const containers = listNames([...new Set([...pods].flatMap((pod) => unsimulatedContainers(view, pod)))]);
  const ofPods = new Set([...pods].flatMap((pod) => unsimulatedFields(view, pod)));
  const ingresses = hasSimulatedIngress(view) ? view.list('Ingress').filter(isAsked) : [];
  const fields = listNames([...ofPods, ...ingresses.flatMap(unsimulatedIngressParts)]);
  const ports = listNames([...new Set(services.flatMap((service) => unconfirmedPorts(view, service)))]);
  const parts: string[] = [];
  if (containers) parts.push(`programs that are not simulated, or only in part: ${containers}`);
  if (fields) parts.push(`fields that are not simulated: ${fields}`);
  if (ports) parts.push(`whether a program listens on the targetPort ${ports}`);
  return parts;
}

function unsimulatedContainers(view: ClusterView, pod: Pod): string[] {
  return allContainers(pod.spec)
    .filter(({ name }) => isUnsimulatedContainer(view, pod, name))
    .map(({ name }) => `container ${name} of ${titleOf(view.topOf(pod))}`);
}

function unsimulatedFields(view: ClusterView, pod: Pod): string[] {
  const event = view.lastEvent(pod, 'NotSimulated', ({ message = '' }) => fieldsNotice.test(message));
  const [, fields] = fieldsNotice.exec(event?.message ?? '') ?? [];
  return fields ? [`${titleOf(view.topOf(pod))} (${fields})`] : [];
}

function unsimulatedIngressParts(ingress: Ingress): string[] {
  const parts = findUnsimulatedParts(ingress);
  return parts.length > 0 ? [`${titleOf(ingress)} (${parts.join(', ')})`] : [];
}

/** A probe shows that a port is open. A containerPort does not. */
function unconfirmedPorts(view: ClusterView, service: Service): string[] {
  const [pod] = podsOfService(view, service);
  if (pod === undefined || listeningPorts(view, [pod])) return [];
  const containers = allContainers(pod.spec);
  const probed = containers
    .flatMap(({ readinessProbe, livenessProbe }) => [readinessProbe, livenessProbe])
    .map((probe) => resolvePort(portOfProbe(probe) ?? 0, containers));
  return (service.spec.ports ?? [])
    .filter((port) => !probed.includes(targetPortOf(port, pod)))
    .map(({ port, targetPort = port }) => `${targetPort} of ${titleOf(service)}`);
}
