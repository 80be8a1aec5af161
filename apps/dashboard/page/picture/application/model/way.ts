import { joinHostPort } from '@wherry/basics/ip';
import type { TraceConnection } from '@wherry/client/trace';
import { isPortForward } from '../../model/connection-log.ts';
import { itemOf } from './objects.ts';

type Place = NonNullable<TraceConnection['stoppedAt']>;

/** A place that a request has passed. */
export interface Step {
  readonly place: Place | 'client';
  /** ID of the item in the picture. Undefined if the place has no card. */
  readonly id: string | undefined;
  readonly title: string;
  readonly text: string;
  /** Whether the request has ended here with a failure. */
  readonly isFailure?: boolean;
  /** Whether the packets did not pass this Service, because the ingress controller has only read its endpoints. */
  readonly isBypassed?: boolean;
}

/** The IDs of the cards above the rows. */
export const clientId = 'client';
export const dnsId = 'dns';

/** Returns the places that a request has passed, in their order. The last one is the pod, or the place of the failure. */
export function wayOf(connection: TraceConnection): Step[] {
  const steps = [clientStep, dnsStep, ingressStep, serviceStep, networkStep, podStep].flatMap(
    (stepOf) => stepOf(connection) ?? [],
  );
  const stoppedAt = placeOfFailure(connection);
  if (stoppedAt === undefined) return steps;
  const index = steps.findIndex(({ place }) => place === stoppedAt);
  const reason = connection.reason ?? `the connection was ${connection.outcome}`;
  return [...steps.slice(0, index), { ...steps[index]!, text: `is where it stops: ${reason}.`, isFailure: true }];
}

/** Returns a short name of a request, such as "client → web:80". */
export function titleOf({ from, to, service, dnsName, ingress, address, port, stoppedAt }: TraceConnection): string {
  const source = from?.name ?? 'your machine';
  if (ingress !== undefined) return `${source} → ${ingress.host}${ingress.path}`;
  if (stoppedAt === 'dns') return `${source} → ${dnsName}`;
  return `${source} → ${joinHostPort(dnsName ?? nameIn(service) ?? to?.name ?? address, port)}`;
}

/** A failure without a place gets the most likely one. */
function placeOfFailure({ stoppedAt, outcome, to }: TraceConnection): Place | undefined {
  if (stoppedAt !== undefined || outcome === 'connected') return stoppedAt;
  if (outcome === 'dropped') return 'network';
  return to === undefined ? 'service' : 'pod';
}

function clientStep(connection: TraceConnection): Step {
  const { from, dnsName, ingress, address, port } = connection;
  const step = { place: 'client', id: clientId, title: from ? `Pod ${from.name}` : 'Your machine' } as const;
  if (dnsName !== undefined) return { ...step, text: `asks DNS for ${dnsName}.` };
  if (ingress !== undefined) return { ...step, text: `requests ${ingress.host}${ingress.path}.` };
  if (isPortForward(connection)) return { ...step, text: `uses a port-forward to port ${port}.` };
  return { ...step, text: `connects to ${joinHostPort(address, port)}.` };
}

function dnsStep({ dnsName, address, ingress, stoppedAt }: TraceConnection): Step | undefined {
  if (dnsName === undefined && stoppedAt !== 'dns') return undefined;
  const text =
    ingress === undefined ? `answers with ${address}.` : 'answers with the address of the ingress controller.';
  return { place: 'dns', id: dnsId, title: 'DNS', text };
}

function ingressStep({ ingress, stoppedAt }: TraceConnection): Step | undefined {
  if (ingress === undefined && stoppedAt !== 'ingress') return undefined;
  const name = ingress?.name;
  if (name === undefined)
    return { place: 'ingress', id: undefined, title: 'The ingress controller', text: 'answers itself.' };
  const text = `has a rule for it, which the ingress controller follows.`;
  return { place: 'ingress', id: `Ingress/${name}`, title: `Ingress ${nameIn(name)}`, text };
}

function serviceStep(connection: TraceConnection): Step | undefined {
  const { service, ingress } = connection;
  if (service === undefined && placeOfFailure(connection) !== 'service') return undefined;
  const id = service && `Service/${service}`;
  const title = service === undefined ? 'The kernel' : `Service ${nameIn(service)}`;
  if (ingress !== undefined) {
    const text = 'lists the endpoints. The controller picks one directly, without kube-proxy.';
    return { place: 'service', id, title, text, isBypassed: true };
  }
  return {
    place: 'service',
    id,
    title,
    text: 'has rules from kube-proxy. The kernel applies them, and picks an endpoint.',
  };
}

/** The network is worth a step only if it has lost the packets. They were on their way to the pod. */
function networkStep(connection: TraceConnection): Step | undefined {
  if (placeOfFailure(connection) !== 'network') return undefined;
  const { to } = connection;
  return {
    place: 'network',
    id: to && itemOf('Pod', to).id,
    title: to ? `The network before ${to.name}` : 'The network',
    text: '',
  };
}

function podStep(connection: TraceConnection): Step {
  const { to, service } = connection;
  if (to === undefined)
    return { place: 'pod', id: undefined, title: 'The address', text: 'belongs to no simulated pod.' };
  const text = `accepts the connection on ${to.node}.${service === undefined ? ' kube-proxy has no part in it.' : ''}`;
  return { place: 'pod', id: itemOf('Pod', to).id, title: `Pod ${to.name}`, text };
}

function nameIn(key: string | undefined): string | undefined {
  return key?.split('/')[1];
}
