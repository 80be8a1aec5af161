import type { KubeObject } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const core = '/api/v1/namespaces/default/events';
const newer = '/apis/events.k8s.io/v1/namespaces/default/events';
const involvedObject = { kind: 'Pod', namespace: 'default', name: 'p' };
const time = '2026-01-02T03:04:05Z';
const eventTime = '2026-01-02T03:04:05.000006Z';
const timed = { eventTime, reportingInstance: 'i', action: 'A', reason: 'R', type: 'Normal' };
const counted = { count: 2, firstTimestamp: time, lastTimestamp: time, source: { component: 'c' }, message: 'm' };

const get = (path: string) => cluster.client.request<KubeObject>({ method: 'GET', path });
const patch = (path: string, type: string, body: object) =>
  cluster.client.request({
    method: 'PATCH',
    path,
    contentType: `application/${type}`,
    query: { fieldManager: 'm' },
    body,
  });

test.each([
  ['bare', core, newer, { involvedObject }],
  ['counted', core, newer, { involvedObject, ...counted }],
  ['empty-series', core, newer, { involvedObject, series: {} }],
  ['short-series', core, newer, { involvedObject, ...timed, reportingComponent: 'c', series: { count: 1 } }],
  ['timed', newer, core, { ...timed, reportingController: 'c' }],
  ['series', newer, core, { ...timed, reportingController: 'c', series: { count: 2, lastObservedTime: eventTime } }],
])('the Event %s of %s keeps its content when it is labelled through %s', async (name, own, other, fields) => {
  await cluster.client.request({ method: 'POST', path: own, body: { metadata: { name }, ...fields } });
  const read = async () =>
    Promise.all([own, other].map(async (api) => ({ ...(await get(`${api}/${name}`)), metadata: {} })));
  const before = await read();
  for (const path of [`${other}/${name}`, `${own}/${name}`]) {
    const body = await get(path);
    const same = await cluster.client.request<KubeObject>({ method: 'PUT', path, body });
    expect(same.metadata).toEqual(body.metadata);
    await patch(path, 'merge-patch+json', { metadata: { labels: { a: '1' } } });
    await patch(path, 'strategic-merge-patch+json', { metadata: { labels: { a: '2' } } });
    await patch(path, 'json-patch+json', [{ op: 'add', path: '/metadata/labels/a', value: '3' }]);
    const { apiVersion, kind } = body;
    await patch(path, 'apply-patch+yaml', { apiVersion, kind, metadata: { name, labels: { b: '1' } } });
    expect(await read()).toEqual(before);
  }
  const change = patch(`${newer}/${name}`, 'merge-patch+json', { reportingInstance: 'other' });
  await expect(change).rejects.toThrow('field is immutable');
});
