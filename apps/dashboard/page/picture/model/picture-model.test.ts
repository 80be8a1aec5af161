import { expect, test } from 'vitest';
import { apiserver } from './component.ts';
import { PictureModel } from './picture-model.ts';
import { snapshotAt } from './snapshot.ts';
import { event, request, start } from './testing.ts';

const [first, second] = [apiserver('192.0.2.1:6443'), apiserver('192.0.2.2:6443')];
const node = { name: 'node-1', addresses: ['10.0.0.1'], isReady: true, taints: [], hasProxy: true };

function modelWith(...messages: Parameters<PictureModel['receive']>[0][]): PictureModel {
  const model = new PictureModel(start);
  model.addApiserver(first);
  model.setNodes([node]);
  for (const message of messages) model.receive(message, first, start);
  model.tick(start + 1_000);
  return model;
}

test('an event that is reported before the request that caused it comes after it', () => {
  const version = { kind: 'Pod', name: 'web', uid: 'u', resourceVersion: '1' };
  const { timeline } = modelWith(event(5, version), request(2, version));
  expect(timeline.flights.map(({ message }) => message.type)).toEqual(['REQUEST', 'EVENT']);
  expect(timeline.flights[1]!.departAt).toBe(timeline.flights[0]!.arriveAt);
});

test('the picture has room for six clients, and shows only nodes that exist', () => {
  const programs = ['helm', 'argo', 'flux', 'robot', 'job', 'late', 'later'];
  const requests = programs.map((name, at) => request(at, { userAgent: `${name}/1`, kind: 'Pod', name }));
  const lost = request(10, { user: 'system:node:gone', kind: 'Pod', name: 'x' });
  const model = modelWith(...requests, lost);
  expect(model.others.map(({ name }) => name)).toEqual(['kubectl', 'helm', 'argo', 'flux', 'robot', 'job']);
  expect(model.timeline.flights).toHaveLength(5);
});

test('a component has a line to the apiserver that it uses', () => {
  const model = modelWith(request(0, { kind: 'Pod', name: 'web' }));
  model.addApiserver(second);
  model.receive(request(1_000, { kind: 'Pod', name: 'web' }), second, start + 1_000);
  model.tick(start + 2_000);
  const wires = Object.fromEntries(model.wires);
  expect(wires['client kubectl']).toBe(second.id);
  expect(wires['proxy node-1']).toBe(first.id);
  model.removeApiserver(second);
  expect(Object.fromEntries(model.wires)['client kubectl']).toBe(first.id);
});

test('the leader of the store is marked only among several apiservers', () => {
  const model = modelWith();
  model.setLeader(first.id, true);
  expect(model.leader).toBeUndefined();
  model.addApiserver(second);
  expect(model.leader).toBe(first.id);
  model.setLeader(second.id, true);
  model.setLeader(first.id, false);
  expect(model.leader).toBe(second.id);
});

test('nodes that have not changed need no new layout', () => {
  const model = modelWith();
  const { version } = model;
  model.setNodes([{ ...node }]);
  expect(model.version).toBe(version);
});

test('a snapshot has the headlines so far, who is busy, and the last revision', () => {
  const owners = [{ kind: 'ReplicaSet', name: 'web', uid: 'set' }];
  const pod = { kind: 'Pod', name: 'web-1', uid: 'u', resourceVersion: '12', owners };
  const sender = { user: 'system:kube-controller-manager', userAgent: 'kube-controller-manager' };
  const { timeline } = modelWith(request(0, { ...pod, ...sender }), request(5_000, { kind: 'Service', name: 'later' }));
  const now = snapshotAt(timeline, start + 100);
  expect(now.headlines.map(({ headline }) => headline!.label)).toEqual(['new pod']);
  expect(now.active.get('controllers')).toBe('The ReplicaSet controller created pod web-1');
  expect([...now.activeControllers]).toEqual(['ReplicaSet']);
  expect(now.revision).toBeUndefined();
  const later = snapshotAt(timeline, start + 4_000);
  expect([later.revision, later.active.size, later.pods.length]).toEqual(['12', 0, 1]);
});
