import type { TraceConnection } from '@wherry/client/trace';
import { expect, test } from 'vitest';
import { connection } from '../../model/testing.ts';
import { titleOf, wayOf } from './way.ts';
import { legsOf } from './wires.ts';

const ingress = { host: 'shop.example.com', path: '/', name: 'shop/front' };
const nowhere = { to: undefined, service: undefined, outcome: 'refused' } as const;

test.each<[string, Partial<TraceConnection>]>([
  ['client dns service pod', { dnsName: 'web' }],
  ['client dns pod', { dnsName: 'web-0.web', service: undefined }],
  ['client dns!', { ...nowhere, dnsName: 'wbe', stoppedAt: 'dns', address: '', port: 0 }],
  ['client service!', { to: undefined, outcome: 'refused', stoppedAt: 'service' }],
  ['client service!', { ...nowhere, stoppedAt: 'service' }],
  ['client service network!', { outcome: 'dropped', stoppedAt: 'network' }],
  ['client service pod!', { outcome: 'refused', stoppedAt: 'pod' }],
  ['client ingress service pod', { ingress }],
  ['client ingress!', { ...nowhere, ingress: { ...ingress, name: undefined }, stoppedAt: 'ingress' }],
])('the way %s', (places, fields) => {
  const steps = wayOf(connection(0, fields));
  expect(steps.map(({ place, isFailure }) => (isFailure ? `${place}!` : place)).join(' ')).toBe(places);
  expect(JSON.stringify([steps, titleOf(connection(0, fields))])).not.toContain('undefined');
});

test('only a connection to the address of a Service passes the rules of kube-proxy', () => {
  const textOf = (fields: Partial<TraceConnection>): string =>
    wayOf(connection(0, fields))
      .map(({ text }) => text)
      .join(' ');
  expect(textOf({})).toContain('The kernel applies them');
  expect(textOf({ ingress })).toContain('directly, without kube-proxy');
  expect(textOf({ from: undefined, service: undefined, address: '127.0.0.1' })).toMatch(
    /port-forward.*kube-proxy has no part/,
  );
});

test('the line of a request through an Ingress does not enter the Service, and ends at the last item that is drawn', () => {
  const ids = ['client', 'Ingress/shop/front', 'Service/shop/web', 'Pod/shop/web-0'];
  const boxes = ids.map(
    (id, index) => [id, { left: index * 100, right: index * 100 + 60, top: 0, bottom: 20 }] as const,
  );
  const steps = wayOf(connection(0, { ingress }));
  expect(legsOf(steps, new Map(boxes)).map(({ end }) => end[0])).toEqual([100, 300]);
  expect(legsOf(steps, new Map(boxes.slice(0, 3))).map(({ end }) => end[0])).toEqual([100]);
});
