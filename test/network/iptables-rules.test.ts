import { execFileSync } from 'node:child_process';
import { createModelBuilder, Proxier, removeProxyRules } from '@wherry/kube-proxy';
import { Iptables } from '@wherry/node-iptables';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { scenarioModel } from '../../apps/kube-proxy/src/testing/ipv6.ts';
import {
  defaultConfig,
  type Scenario,
  scenarios,
  service,
  slice,
} from '../../apps/kube-proxy/src/testing/scenarios.ts';
import { Network } from '../harness/network/kube-proxy/network.ts';

/** The iptables mode against both backends of the kernel. The suite of packets tests what the rules do in all modes. */
const foreignNat = `*nat
:DOCKER - [0:0]
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
-A DOCKER -i docker0 -j RETURN
COMMIT
`;
const foreignFilter = `*filter
:MINE - [0:0]
-A FORWARD -j MINE
-A MINE -i mine0 -j DROP
COMMIT
`;

const made = service('web', {
  type: 'LoadBalancer',
  clusterIP: '10.96.10.1',
  ports: [{ name: 'http', port: 80, nodePort: 30080 }],
});
const web: Scenario = {
  name: 'an address from the pool',
  views: [
    {
      service: {
        ...made,
        metadata: { ...made.metadata, annotations: { 'wherry.io/load-balancer-addresses': 'pool' } },
        status: { loadBalancer: { ingress: [{ ip: '192.168.77.200' }] } },
      },
      slices: [slice(made, [['http', 8080]], [{ ip: '10.244.0.6' }])],
    },
  ],
};

describe.each(['nft', 'legacy'] as const)('with iptables-%s', (backend) => {
  let network: Network;
  let prefix: string[];

  beforeAll(async () => {
    network = Network.create(`kp${process.pid % 10_000}${backend[0]}`);
    prefix = ['ip', 'netns', 'exec', network.node.netns];
    network.node.run('sysctl', '-q', '-w', 'net.ipv4.ip_forward=1', 'net.ipv4.conf.all.route_localnet=1');
    await network.pod2.serve('tcp', 8080, 'pod2');
  });
  afterAll(() => network[Symbol.asyncDispose]());

  describe.each([4, 6] as const)('the rules of IPv%i', (family) => {
    const program = `${family === 4 ? 'iptables' : 'ip6tables'}-${backend}`;
    const run = (words: string): string => network.node.run(program, ...words.split(' '));
    const restore = (input: string) =>
      execFileSync('ip', [...prefix.slice(1), `${program}-restore`, '--noflush'], { input });
    const rulesNow = (): string[] => (network.node.run(`${program}-save`).match(/^(-A .*|:\S+ -)/gm) ?? []).toSorted();
    const sync = (scenario: Scenario, full: boolean) => proxier.sync(scenarioModel(scenario, family), full);
    let proxier: Proxier;
    let foreign: string[];

    test('use the backend that has rules already', async () => {
      restore(foreignNat + foreignFilter);
      foreign = rulesNow();
      const iptables = await Iptables.open({ family, prefix });
      expect(iptables.backend.kind).toBe(backend);
      proxier = new Proxier(iptables);
    });

    test('are after each change exactly what a full sync would write', async () => {
      for (const scenario of [...scenarios, web]) {
        await sync(scenario, false);
        expect((await sync(scenario, true)).input, scenario.name).toBe('');
      }
    });

    test('are restored in the next full sync after another program has removed some', async () => {
      const before = rulesNow();
      for (const chain of ['-t nat -F KUBE-SERVICES', '-t nat -F POSTROUTING', '-t filter -F OUTPUT']) run(chain);
      await sync(web, true);
      expect(rulesNow()).toEqual(before);
    });

    test('recover when the chains in the kernel differ from the remembered ones', async () => {
      const before = rulesNow();
      for (const words of ['-t nat -F', '-t nat -X']) run(words);
      restore(foreignNat);
      const empty = { name: 'empty', views: [] };
      await sync(empty, false).catch(() => sync(empty, false));
      await sync(web, true);
      expect(rulesNow()).toEqual(before);
    });

    test.runIf(family === 4)('carry packets', async () => {
      expect(await network.outside.ask('tcp', '192.168.77.1', 30080, 30_000)).toBe('pod2 10.244.0.1');
    });

    test('are removed by a cleanup, which keeps rules of other programs', async () => {
      expect(await removeProxyRules({ prefix })).toBeGreaterThan(8);
      expect(rulesNow()).toEqual(foreign);
      expect(await removeProxyRules({ prefix })).toBe(0);
    });
  });

  // CVE-2020-8558. This test is the last one, because it removes the loopback address of the other machine.
  test('a machine on the same network cannot reach the loopback address of the node', async () => {
    await new Proxier(await Iptables.open({ prefix })).sync(createModelBuilder(defaultConfig)(web.views), true);
    await network.node.serve('tcp', 7777, 'secret');
    network.outside.run('ip', 'addr', 'del', '127.0.0.1/8', 'dev', 'lo');
    network.outside.run('ip', 'route', 'add', '127.0.0.1/32', 'via', '192.168.77.1', 'src', '192.168.77.2');
    network.outside.run('sysctl', '-q', '-w', 'net.ipv4.conf.all.route_localnet=1', 'net.ipv4.conf.all.rp_filter=0');
    const connect = (timeoutMs: number): Promise<string> => network.outside.ask('tcp', '127.0.0.1', 7777, timeoutMs);
    await expect(connect(500)).rejects.toThrow('timeout');
    expect(await network.node.ask('tcp', '127.0.0.1', 7777, 30_000)).toMatch(/^secret /);
    // Without this chain the connection succeeds, so the chain is what prevents it.
    network.node.run(`iptables-${backend}`, '-F', 'KUBE-FIREWALL');
    expect(await connect(30_000)).toMatch(/^secret /);
  });
});
