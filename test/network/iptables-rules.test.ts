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
import { Machines } from '../harness/network/machines.ts';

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
        status: { loadBalancer: { ingress: [{ ip: '198.19.78.200' }] } },
      },
      slices: [slice(made, [['http', 8080]], [{ ip: '10.244.1.12' }])],
    },
  ],
};

describe.each(['nft', 'legacy'] as const)('with iptables-%s', (backend) => {
  const machines = new Machines();
  const on = machines.get;
  let prefix: string[];

  beforeAll(async () => {
    await machines.start();
    prefix = on('node1').enter;
    on('node1').sysctl('ipv4.ip_forward=1', 'ipv4.conf.all.route_localnet=1');
    await on('pod12').serve('tcp', 8080);
  });
  afterAll(() => machines[Symbol.asyncDispose]());

  describe.each([4, 6] as const)('the rules of IPv%i', (family) => {
    const program = `${family === 4 ? 'iptables' : 'ip6tables'}-${backend}`;
    const run = (words: string): string => on('node1').run(program, ...words.split(' '));
    const restore = (input: string) => on('node1').feed(input, `${program}-restore`, '--noflush');
    const rulesNow = (): string[] =>
      (
        on('node1')
          .run(`${program}-save`)
          .match(/^(-A .*|:\S+ -)/gm) ?? []
      ).toSorted();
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
      expect(await on('outside').ask('tcp', '198.19.78.1', 30080, 30_000)).toBe('pod12 10.244.1.1');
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
    await on('node1').serve('tcp', 7777, 'secret');
    on('outside').run('ip', 'addr', 'del', '127.0.0.1/8', 'dev', 'lo');
    on('outside').run('ip', 'route', 'add', '127.0.0.1/32', 'via', '198.19.78.1', 'src', '198.19.78.9');
    on('outside').sysctl('ipv4.conf.all.route_localnet=1', 'ipv4.conf.all.rp_filter=0');
    const connect = (timeoutMs: number): Promise<string> => on('outside').ask('tcp', '127.0.0.1', 7777, timeoutMs);
    await expect(connect(500)).rejects.toThrow('timeout');
    expect(await on('node1').ask('tcp', '127.0.0.1', 7777, 30_000)).toMatch(/^secret /);
    // Without this chain the connection succeeds, so the chain is what prevents it.
    on('node1').run(`iptables-${backend}`, '-F', 'KUBE-FIREWALL');
    expect(await connect(30_000)).toMatch(/^secret /);
  });
});
