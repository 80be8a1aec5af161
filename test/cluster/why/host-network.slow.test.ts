import { expect, test } from 'vitest';
import { busybox, nginx } from './collected/parts.ts';
import { pod, policy, service } from './objects.ts';
import { startSimulated } from './simulated-cluster.ts';

test.for([
  { onHost: 'client', nodeName: 'node-0', log: 'open', reasons: [] },
  { onHost: 'web', nodeName: 'node-0', log: 'open', reasons: [] },
  { onHost: 'client', nodeName: 'node-1', log: 'closed', reasons: ['IngressBlocked'] },
  { onHost: 'web', nodeName: 'node-1', log: 'closed', reasons: ['EgressBlocked'] },
])(
  'why and the simulated network agree if $onHost uses the network of $nodeName',
  async ({ onHost, nodeName, log, reasons }) => {
    await using cluster = await startSimulated('5s', { programs: true });
    const { commands } = cluster;
    const placeOf = (name: string) =>
      name === onHost ? { nodeName, hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' } : { nodeName: 'node-0' };
    const script = 'sleep 20; wget -qO- -T 2 http://web >/dev/null 2>&1 && echo open || echo closed; sleep 9999';
    await cluster.prepare([
      policy('only-dns', { policyTypes: ['Ingress', 'Egress'], egress: [{ ports: [{ port: 53, protocol: 'UDP' }] }] }),
      service('web', 'web', 80),
      pod('web', nginx({}, placeOf('web'))),
      pod('client', busybox(script, {}, placeOf('client'))),
    ]);
    await cluster.clock.advance('60s');
    expect((await commands.ok('shop', ['logs', 'client'])).trim()).toBe(log);
    const { findings } = await commands.report('shop', ['--from=client', '--to=web:80']);
    expect(findings.map(({ reason }) => reason)).toEqual(reasons);
  },
);
