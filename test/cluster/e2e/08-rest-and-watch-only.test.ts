import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { hostAddressInside, tryFromInside } from './isolation.ts';
import { get } from '../../harness/run.ts';
import { connectionsFile } from './setup.ts';
import { suiteUp } from './suite.ts';

beforeAll(async () => {
  await suiteUp();
});

/** All earlier tests ran with these restricted and observed daemons. */
describe('the daemons only communicate with REST and watches', () => {
  test('the scheduler and the controller-manager can only reach the apiserver', async () => {
    expect(await tryFromInside(hostAddressInside, 6443)).toBe(0);
    const others = [10250, 10248, 10256, 2379];
    expect(await Promise.all(others.map((port) => tryFromInside(hostAddressInside, port)))).toEqual(
      others.map(() => 9),
    );
  });

  test('the kubelet and kube-proxy have only connected to the apiserver, Docker and the pods that they probe', async () => {
    const seen = JSON.parse(readFileSync(connectionsFile, 'utf8')) as Record<string, string[]>;
    const node = (await get<{ items: { spec: { podCIDR: string } }[] }>('nodes')).items[0]!;
    const podPrefix = `${node.spec.podCIDR.split('.').slice(0, 3).join('.')}.`;
    /** Returns the allowed peer of a connection, or the unchanged entry if it is not allowed. */
    const kind = (entry: string): string => {
      const [family, local = '', remote = ''] = entry.split(' ');
      if (family === 'unix') return local === '*' || local === 'undefined' ? 'its own child' : local;
      if (remote.endsWith(':6443')) return 'apiserver';
      if (local.endsWith(':10250') || local.endsWith(':10248') || local.endsWith(':10256') || local.endsWith(':10249'))
        return 'asked by somebody';
      if (remote.replace('[::ffff:', '').startsWith(podPrefix)) return 'pod';
      return entry;
    };
    const kinds = (name: string): string[] => [...new Set((seen[name] ?? []).map(kind))].sort();
    const dockerSocket = kinds('kubelet').find((path) => path.endsWith('/docker.sock'));
    expect(dockerSocket).toBeDefined();
    const allowed = {
      kubelet: ['apiserver', 'asked by somebody', 'its own child', 'pod', dockerSocket],
      'kube-proxy': ['apiserver', 'asked by somebody', 'its own child'],
    };
    expect(kinds('kubelet').filter((k) => !allowed.kubelet.includes(k))).toEqual([]);
    expect(kinds('kube-proxy').filter((k) => !allowed['kube-proxy'].includes(k))).toEqual([]);
    expect(kinds('kubelet')).toContain('apiserver');
    expect(kinds('kube-proxy')).toContain('apiserver');
  });
});
