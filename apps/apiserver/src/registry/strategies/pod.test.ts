import { expect, test } from 'vitest';
import { pod } from '../../testing/objects.ts';
import { podStrategy } from './pod.ts';

test('a resize adds no limits to a pod that an older version stored without them', () => {
  const sized = (cpu: string) => {
    const requests = { cpu, memory: '1Gi' };
    return pod('old', {
      resources: { requests },
      containers: [{ name: 'app', resources: { requests, limits: requests } }],
    });
  };
  const resized = sized('2');
  podStrategy.subresources!['resize']!.prepare(resized, sized('1'), new Date(0));
  expect(resized.spec).toEqual(sized('2').spec);
});
