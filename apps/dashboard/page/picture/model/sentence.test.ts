import type { TraceRequest } from '@wherry/client/trace';
import { expect, test } from 'vitest';
import { controllers, dashboard, kubelet, scheduler, type Component } from './component.ts';
import { headlineOf, type KnownPod } from './sentence.ts';
import { request } from './testing.ts';

const kubectl: Component = { id: 'client kubectl', kind: 'client', name: 'kubectl' };
const node = kubelet('node-1');
const running = { phase: 'Running', isReady: false };
const say = (fields: Partial<TraceRequest>, sender: Component, before?: KnownPod): string | undefined =>
  headlineOf(request(0, { kind: 'Pod', name: 'web', ...fields }), sender, before)?.sentence;
const set = { kind: 'ReplicaSet', name: 'web-1', owners: [{ kind: 'Deployment', name: 'web', uid: 'd' }] };

test.each<[string | undefined, Partial<TraceRequest>, Component, KnownPod?]>([
  ['kubectl created Deployment web', { kind: 'Deployment' }, kubectl],
  [undefined, { kind: 'EndpointSlice', name: '', verb: 'list' }, kubectl],
  ['The dashboard deleted pod web', { verb: 'delete' }, dashboard],
  ['kubectl scaled Deployment web', { kind: 'Deployment', verb: 'patch', subresource: 'scale' }, kubectl],
  ['The Deployment controller created ReplicaSet web-1', set, controllers],
  ['The Deployment controller adjusted ReplicaSet web-1', { ...set, verb: 'update' }, controllers],
  ['The scheduler chose node-1 for pod web', { subresource: 'binding', node: 'node-1' }, scheduler],
  ['The containers of pod web started', { verb: 'patch', subresource: 'status', phase: 'Running' }, node],
  ['Pod web is ready', { verb: 'patch', subresource: 'status', phase: 'Running', ready: true }, node, running],
  [
    'Pod web is no longer ready',
    { verb: 'patch', subresource: 'status', phase: 'Running' },
    node,
    { ...running, isReady: true },
  ],
  ['The kubelet of node-1 has stopped and removed pod web', { verb: 'delete' }, node],
  ['The Namespace controller deleted all pods of shop', { verb: 'deletecollection', namespace: 'shop' }, controllers],
  [
    'The EndpointSlice controller updated the addresses behind web',
    { kind: 'EndpointSlice', name: 'web-x2x7k', verb: 'update' },
    controllers,
  ],
  // Nobody needs to know these.
  [undefined, { ...set, verb: 'update', subresource: 'status' }, controllers],
  [undefined, { kind: 'Node', verb: 'patch' }, controllers],
  [undefined, { kind: 'Deployment', verb: 'update' }, controllers],
  [undefined, { verb: 'patch', subresource: 'status', phase: 'Succeeded', deleting: true }, node, running],
  [undefined, { code: 409 }, controllers],
  [undefined, { verb: 'get' }, kubectl],
])('%s', (expected, fields, sender, before) => {
  expect(say(fields, sender, before)).toBe(expected);
});
