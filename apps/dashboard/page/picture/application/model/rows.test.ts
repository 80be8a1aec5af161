import type { Job } from '@wherry/api';
import { expect, test } from 'vitest';
import { limits, pick, Priorities } from './limits.ts';
import type { ApplicationObjects } from './objects.ts';
import { findRows, idsOf, podsOf } from './rows.ts';
import { deployment, ingress, pod, replicaSet, service, slice } from './testing.ts';

const rowsOf = (objects: ApplicationObjects) => findRows({ services: [], slices: [], ...objects }, new Map());
const rollout = {
  deployments: [deployment('web', 2)],
  replicaSets: [
    replicaSet('web-x', 'Deployment/web', 1, 0),
    replicaSet('web-z', 'Deployment/web', 2, 1),
    replicaSet('web-a', 'Deployment/web', 3, 1),
  ],
  pods: [pod('web-z-1', 'ReplicaSet/web-z'), pod('web-a-1', 'ReplicaSet/web-a', false), pod('client')],
  services: [service('front')],
  slices: [slice('front', { 'web-z-1': true, 'web-a-1': false })],
};

test('an Ingress, its Service and the workload of the endpoints share a row', () => {
  const rows = rowsOf({ ...rollout, ingresses: [ingress('shop', { front: 80 })] });
  expect(rows.map(idsOf)).toEqual([
    ['Ingress/shop/shop', 'Service/shop/front', 'Deployment/shop/web', 'Pod/shop/web-a-1', 'Pod/shop/web-z-1'],
    ['Pod/shop/client', 'Pod/shop/client'],
  ]);
  expect(rows[0]!.services[0]).toMatchObject({ summary: '1/2 endpoints ready', isBroken: false });
});

test('a rollout has a new and an old ReplicaSet, and none without pods', () => {
  const { sets } = rowsOf(rollout)[0]!.workloads[0]!;
  expect(sets.map(({ name, version }) => `${name} ${version}`)).toEqual(['web-a new', 'web-z old']);
});

test('a pod in the slices of two families is one endpoint', () => {
  const [row] = rowsOf({ ...rollout, slices: [...rollout.slices, ...rollout.slices] });
  expect(row!.services[0]!.endpoints).toHaveLength(2);
});

test.each([
  ['the same name', service('web', { selector: { app: 'wbe' } })],
  ['a matching selector', service('front', { selector: { app: 'web' } })],
])('a Service without endpoints stands beside the workload with %s', (_, lonely) => {
  const rows = rowsOf({ deployments: [deployment('web', 0)], services: [lonely] });
  expect(rows).toMatchObject([
    { services: [{ summary: 'No endpoints', isBroken: true }], workloads: [{ name: 'web' }] },
  ]);
});

test('an Ingress shows a missing Service and a missing port', () => {
  const [row] = rowsOf({ services: [service('web')], ingresses: [ingress('shop', { cart: 80, web: 81 })] });
  expect(row!.ingresses[0]!.routes.map(({ problem }) => problem)).toEqual(['no such Service', 'no port 81']);
  expect(row!.services[0]).toMatchObject({ name: 'cart', summary: 'Does not exist' });
});

test('a list that the user may not read causes no fault', () => {
  const ingresses = [ingress('shop', { cart: 80 })];
  expect(rowsOf({ services: undefined, ingresses })[0]!.services[0]).toMatchObject({ isBroken: false, summary: '' });
  expect(rowsOf({ services: [service('web')], slices: undefined })[0]!.services[0]!.isBroken).toBe(false);
});

test('pods are sorted under the top owner that is known', () => {
  const jobs = [{ metadata: pod('report-1', 'CronJob/report').metadata } as Job];
  const pods = [pod('db-10', 'StatefulSet/db'), pod('db-9', 'StatefulSet/db'), pod('report-1-a', 'Job/report-1')];
  expect(rowsOf({ jobs, pods }).map(idsOf)).toEqual([
    ['StatefulSet/shop/db', 'Pod/shop/db-9', 'Pod/shop/db-10'],
    ['CronJob/shop/report', 'Pod/shop/report-1-a'],
  ]);
});

test('among hundreds of pods, the one of the request and one that is not ready are drawn', () => {
  const pods = Array.from({ length: 500 }, (_, index) => pod(`db-${index}`, 'StatefulSet/db', index !== 400));
  const { ofPod } = new Priorities(new Set(['Pod/shop/db-300']));
  const { shown, hidden } = pick(podsOf(rowsOf({ pods })[0]!.workloads[0]!), limits.pods, ofPod);
  expect(shown.map(({ name }) => name)).toEqual(['db-0', 'db-1', 'db-2', 'db-3', 'db-300', 'db-400']);
  expect(hidden).toHaveLength(494);
});
