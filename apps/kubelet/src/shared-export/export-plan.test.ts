import type { Node } from '@wherry/api';
import { sharedExport } from '@wherry/api/shared-export';
import { expect, test } from 'vitest';
import { clientsOf, guardOf } from './export-plan.ts';

const wanted = { server: '192.0.2.1', path: '/var/lib/wherry-shared/volumes', node: 'a' };
const guarded = JSON.stringify({ guarded: wanted.server });

function node(name: string, status: string, ...addresses: string[]): Node {
  return {
    metadata: { name, annotations: { [sharedExport.statusAnnotation]: status } },
    spec: {},
    status: { addresses: addresses.map((address) => ({ type: 'InternalIP', address })) },
  };
}

test('the export is open only to nodes that keep their pods from this server', () => {
  const nodes = [
    node('b', guarded, '2001:db8::2', '192.0.2.2'),
    node('old', '', '192.0.2.3'),
    node('behind', '{"guarded":"192.0.2.9"}', '192.0.2.4'),
  ];
  expect(clientsOf(wanted, nodes)).toEqual(['192.0.2.1', '192.0.2.2']);
});

test('only IP addresses of a node reach the exports file and the rules', () => {
  const texts = ['*', '0.0.0.0/0', '192.0.2.2(rw)\n/etc *', '192.0.2.2 accept'];
  expect(clientsOf(wanted, [node('b', guarded, ...texts)])).toEqual([wanted.server]);
  for (const status of [JSON.stringify({ addresses: [...texts, null, 1] }), '{"addresses":1}', 'null']) {
    const { leaving } = guardOf(wanted, [node('a', status)], { nodeName: 'b', clusterCidrs: [] });
    expect(leaving).toEqual([{ to: wanted.server }]);
  }
});
