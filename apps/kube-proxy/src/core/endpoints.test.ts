import { expect, test } from 'vitest';
import { serviceModel } from '@wherry/service-rules';
import { defaultConfig, service, slice } from '../testing/scenarios.ts';

/** Each text is an endpoint with hints: `node/zone`, where either part can be empty. With !, it is not ready. */
function chosenOnNode1InZoneA(texts: string[], internalTrafficPolicy = 'Cluster'): string[] {
  const web = service('web', { clusterIP: '10.96.0.5', ports: [{ port: 80 }], internalTrafficPolicy });
  const endpoints = texts.map((text, index) => {
    const [forNodes, forZones] = text
      .replace('!', '')
      .split('/')
      .map((name) => (name === '' ? undefined : [{ name }]));
    return {
      addresses: [`10.0.0.${index}`],
      nodeName: 'node1',
      conditions: { ready: !text.includes('!') },
      hints: { forNodes, forZones },
    };
  });
  const slices = [{ ...slice(web, [['', 80]], []), endpoints }];
  const [port] = serviceModel({ service: web, slices }, { ...defaultConfig, zone: 'a' }, new Set()).ports;
  return port!.endpoints.map(({ address }) => texts[Number(address.split('.')[3])]!);
}

test('traffic goes to the endpoints for this node, or else to those for its zone, or else to all', () => {
  expect(chosenOnNode1InZoneA(['node1/a', 'node2/a', 'node3/b'])).toEqual(['node1/a']);
  expect(chosenOnNode1InZoneA(['node1/a!', 'node2/a', 'node3/b'])).toEqual(['node2/a']);
  expect(chosenOnNode1InZoneA(['node2/b', 'node3/c'])).toEqual(['node2/b', 'node3/c']);
});

test('hints are ignored if a ready endpoint has none', () => {
  expect(chosenOnNode1InZoneA(['/a', '/b', '/'])).toEqual(['/a', '/b', '/']);
  expect(chosenOnNode1InZoneA(['/a', '/b', '/!'])).toEqual(['/a']);
});

test('hints do not affect the traffic policy Local', () => {
  expect(chosenOnNode1InZoneA(['/a', '/b'], 'Local')).toEqual(['/a', '/b']);
});
