import type { EndpointSlice, Service } from '@wherry/api';
import { expect, test } from 'vitest';
import { locateServer } from './locate-server.ts';

const reference = { namespace: 'shop', name: 'widgets', port: 443 };
const service = (spec: Service['spec']): Service => ({ metadata: { name: 'widgets', namespace: 'shop' }, spec });
const served = service({ ports: [{ name: 'https', port: 443 }] });
const slice = (portName: string, ...ready: boolean[]): EndpointSlice => ({
  metadata: { name: 's' },
  addressType: 'IPv4',
  ports: [{ name: portName, port: 8443 }],
  endpoints: ready.map((each, index) => ({ addresses: [`10.0.0.${index}`], conditions: { ready: each } })),
});

test('the addresses of a server are the ready endpoints of its Service', () => {
  const candidates = [{ address: '10.0.0.1', port: 8443 }];
  expect(locateServer(reference, served, [slice('https', false, true)])).toMatchObject({ candidates });
  const elsewhere = service({ type: 'ExternalName', externalName: 'widgets.example.com' });
  expect(locateServer(reference, elsewhere, [])).toEqual({
    candidates: [{ address: 'widgets.example.com', port: 443 }],
  });
});

test.each([
  ['ServiceNotFound', 'service/widgets in "shop" is not present', undefined, []],
  [
    'ServicePortError',
    'service/widgets in "shop" is not listening on port 443',
    service({ ports: [{ port: 80 }] }),
    [],
  ],
  ['EndpointsNotFound', 'cannot find endpointslices for service/widgets in "shop"', served, []],
  [
    'MissingEndpoints',
    'endpointslices for service/widgets in "shop" have no addresses with port name "https"',
    served,
    [slice('https', false), slice('http', true)],
  ],
])('%s has upstream’s message', (reason, message, found, slices) => {
  expect(locateServer(reference, found, slices)).toEqual({ reason, message });
});
