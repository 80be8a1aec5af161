import type { TraceRequest } from '@wherry/client/trace';
import { programOf, type Component } from './component.ts';
import type { PodState } from './pod-states.ts';

/** The text that explains an important message. */
export interface Headline {
  /** Two or three words that the picture shows beside the moving message. */
  readonly label: string;
  /** The sentence, without a full stop at its end. */
  readonly sentence: string;
}

/** The state of a pod before a message. */
export type KnownPod = Pick<PodState, 'phase' | 'isReady'> | undefined;

/** Kinds whose changes are important enough for a headline. */
const notable = new Set([
  'Deployment',
  'ReplicaSet',
  'StatefulSet',
  'DaemonSet',
  'Job',
  'CronJob',
  'Pod',
  'Service',
  'Namespace',
  'Node',
  'ConfigMap',
  'Secret',
  'PersistentVolumeClaim',
  'PersistentVolume',
  'HorizontalPodAutoscaler',
  'Ingress',
  'Gateway',
  'HTTPRoute',
  'GRPCRoute',
  'NetworkPolicy',
  'ResourceQuota',
]);
const actions: Readonly<Record<string, string>> = {
  create: 'created',
  update: 'changed',
  patch: 'changed',
  delete: 'deleted',
};

/**
 * Returns the headline of a request, or undefined if the request is not important enough.
 * @param before the state of the pod before the request
 */
export function headlineOf(message: TraceRequest, sender: Component, before: KnownPod): Headline | undefined {
  const { kind = '', name = '', namespace = '', verb, code = 200, subresource = '' } = message;
  if (code >= 400) return undefined;
  if (kind === 'Pod' && subresource === 'binding') return bound(message);
  if (kind === 'Pod' && subresource === 'status') return podProgress(message, before);
  const who = senderName(message, sender);
  if (kind === 'EndpointSlice' && verb in actions && verb !== 'delete') return addresses(who, name);
  if (kind === 'Pod' && verb === 'deletecollection')
    return { label: 'pods deleted', sentence: `${who} deleted all pods of ${namespace}` };
  const action = actions[verb];
  if (action === undefined || !notable.has(kind)) return undefined;
  if (subresource === 'scale') return { label: 'scale', sentence: `${who} scaled ${title(kind)} ${name}` };
  if (subresource !== '' && subresource !== 'eviction') return undefined;
  if (action === 'changed' && sender.kind !== 'client') return adjusted(message, who);
  if (verb === 'delete' && kind === 'Pod' && sender.kind === 'kubelet')
    return { label: 'pod gone', sentence: `${who} has stopped and removed pod ${name}` };
  const label = verb === 'create' ? `new ${title(kind)}` : `${title(kind)} ${action}`;
  return { label, sentence: `${who} ${action} ${title(kind)} ${name}` };
}

function bound({ name = '', node = 'a node' }: TraceRequest): Headline {
  return { label: `pod → ${node}`, sentence: `The scheduler chose ${node} for pod ${name}` };
}

function podProgress({ name = '', phase, ready, deleting }: TraceRequest, before: KnownPod): Headline | undefined {
  if (deleting === true) return undefined;
  if (ready === true && before?.isReady !== true) return { label: 'pod ready', sentence: `Pod ${name} is ready` };
  if (ready !== true && before?.isReady === true && phase === 'Running')
    return { label: 'not ready', sentence: `Pod ${name} is no longer ready` };
  if (phase === before?.phase) return undefined;
  if (phase === 'Running') return { label: 'pod started', sentence: `The containers of pod ${name} started` };
  if (phase === 'Succeeded') return { label: 'pod done', sentence: `Pod ${name} has done its work` };
  return phase === 'Failed' ? { label: 'pod failed', sentence: `Pod ${name} failed` } : undefined;
}

function addresses(who: string, slice: string): Headline {
  return { label: 'addresses', sentence: `${who} updated the addresses behind ${slice.replace(/-[a-z0-9]{5}$/, '')}` };
}

/**
 * Returns the headline for an update by a component of the cluster. Only updates of a Deployment's ReplicaSet have one,
 * because they are part of a rollout or a scaling. Other updates are too frequent.
 */
function adjusted({ kind, name = '', owners }: TraceRequest, who: string): Headline | undefined {
  if (kind !== 'ReplicaSet' || owners === undefined) return undefined;
  return { label: 'adjust', sentence: `${who} adjusted ReplicaSet ${name}` };
}

/**
 * Returns the name of the controller that sent a request. The trace does not contain this name, so it is derived from
 * the kind of the object or of its owner.
 */
export function controllerOf({ kind = '', verb, owners, subresource }: TraceRequest): string {
  if (verb === 'deletecollection') return 'Namespace';
  if (kind === 'EndpointSlice' || kind === 'Endpoints') return 'EndpointSlice';
  const owner = subresource === 'status' ? undefined : owners?.[0]?.kind;
  return owner === undefined || owner === 'Node' ? kind : owner;
}

function senderName(message: TraceRequest, { kind, name }: Component): string {
  switch (kind) {
    case 'controllers':
      return `The ${controllerOf(message)} controller`;
    case 'scheduler':
      return 'The scheduler';
    case 'kubelet':
      return `The kubelet of ${name}`;
    case 'client':
      return name === programOf(message.userAgent) ? name : `The ${name.toLowerCase()}`;
    default:
      return name;
  }
}

/** Returns the name of a kind for use in a sentence. Short names such as `pod` are written in lower case. */
function title(kind: string): string {
  return ['Pod', 'Node', 'Service', 'Namespace', 'Job'].includes(kind) ? kind.toLowerCase() : kind;
}
