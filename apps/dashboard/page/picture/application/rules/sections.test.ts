import type { Service } from '@wherry/api';
import { expect, test } from 'vitest';
import { service, slice } from '../model/testing.ts';
import { ruleSectionsOf } from './sections.ts';

function sectionsOf(spec: Service['spec'], pods: Record<string, boolean>) {
  return ruleSectionsOf({ service: service('web', spec), slices: [slice('web', pods)] }, 4, 'node-0');
}

test('a Service has rules for its address, for the choice, and for each ready endpoint', () => {
  const [entry, choice, endpoints, ...others] = sectionsOf({}, { a: true, b: true, c: false });
  expect(entry?.lines).toEqual([
    expect.stringMatching(/^-A KUBE-SERVICES .*-d 10\.96\.0\.9\/32 .* -j KUBE-SVC-\w{16}$/),
  ]);
  expect(choice?.lines[0]).toContain('--probability 0.5');
  expect(endpoints?.lines.join().match(/--to-destination [\d.:]+/g)).toEqual([
    '--to-destination 10.244.0.2:8080',
    '--to-destination 10.244.0.3:8080',
  ]);
  expect(others).toEqual([]);
});

test('a Service without endpoints rejects connections, and a headless one has no rules', () => {
  expect(sectionsOf({}, {})).toMatchObject([{ lines: [expect.stringMatching(/has no endpoints.* -j REJECT$/)] }]);
  expect(sectionsOf({ clusterIP: 'None' }, { a: true })).toEqual([]);
});

test.each([{ a: true }, {}])('each chain of a NodePort Service has an explanation', (pods) => {
  const sections = sectionsOf({ type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }] }, pods);
  expect(sections.flatMap(({ lines }) => lines).join()).toContain('--dport 30080');
  expect(sections.filter(({ text }) => text === '')).toEqual([]);
});
