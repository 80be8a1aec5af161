import { join } from 'node:path';
import type { Node } from '@wherry/api';
import { type SharedExport, sharedExport } from '@wherry/api/shared-export';
import { joinHostPort } from '@wherry/basics';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { guardOf } from '../../apps/kubelet/src/shared-export/export-plan.ts';
import { addressPlans } from '../harness/network/addresses.ts';
import { type MachineName, Machines, type NodeName, nodeNames, numberOf } from '../harness/network/machines.ts';

// node1 exports the folder. The bridge is not Wherry's, as with a CNI add-on.
const plans = [addressPlans[4], addressPlans[6]];
const machines = new Machines(plans, ['pod11', 'pod21']);
const clusterCidrs = plans.map(({ clusterCidr }) => clusterCidr);
const writer = join(import.meta.dirname, '../../apps/kubelet/src/shared-export/guard-writer.ts');
const { port } = sharedExport;
const nodePort = 30_049;
const reportedAddress = 101;
const newAddress = 102;
const nodes = nodeNames.map((name): Node => {
  const status = JSON.stringify({ addresses: plans.flatMap(({ lan }) => [lan(1), lan(reportedAddress)]) });
  const addresses = plans.map(({ lan }) => ({ type: 'InternalIP' as const, address: lan(numberOf(name)) }));
  return {
    metadata: { name, annotations: { [sharedExport.statusAnnotation]: status } },
    spec: {},
    status: { addresses },
  };
});

type Way = readonly [from: MachineName, address: string, port: number];
const everywhere = (ways: (plan: (typeof plans)[number]) => Way[]): Way[] => plans.flatMap(ways);
const waysOfPods = everywhere(({ lan, pod, unusedClusterIP }) =>
  (['pod11', 'pod21'] as const).flatMap((from): Way[] => [
    ...[lan(1), lan(reportedAddress), lan(newAddress), pod(1, 1)].map((address): Way => [from, address, port]),
    ...[unusedClusterIP, lan(1), lan(2)].map((address): Way => [from, address, nodePort]),
  ]),
);

async function openWays(ways: readonly Way[], timeoutMs: number): Promise<Way[]> {
  const asked = ways.map(([from, address, to]) => machines.get(from).ask('tcp', address, to, timeoutMs));
  const outcomes = await Promise.allSettled(asked);
  return ways.filter((_, index) => outcomes[index]?.status === 'fulfilled');
}
const expectOpen = async (ways: readonly Way[]) => expect(await openWays(ways, 20_000)).toEqual(ways);
const expectClosed = async (ways: readonly Way[]) => expect(await openWays(ways, 1_500)).toEqual([]);

function setGuard(nodeName: NodeName, rules: string, wanted?: SharedExport): void {
  const call = wanted ? `write(${JSON.stringify(guardOf(wanted, nodes, { nodeName, clusterCidrs }))})` : 'remove()';
  const script = `import { GuardWriter } from '${writer}';
    await new GuardWriter(${JSON.stringify({ rules, clusterCidrs })}).${call};`;
  machines.get(nodeName).run(process.execPath, '--input-type=module', '-e', script);
}

beforeAll(async () => {
  await machines.start();
  for (const { family, lan, prefix, clusterCidr } of plans) {
    const added = [reportedAddress, newAddress].map((number) => `${lan(number)}/${prefix}`);
    machines.get('node1').ip(...added.map((address) => `address add ${address} dev eth0 preferred_lft 0`));
    for (const name of nodeNames) {
      machines.get(name).sysctl('ipv4.ip_forward=1', 'ipv6.conf.all.forwarding=1');
      // A Service leads to the server. Its port on the other node is left to that node.
      const rules = `*nat
-A PREROUTING ! -d ${lan(3 - numberOf(name))} -p tcp --dport ${nodePort} -j DNAT --to ${joinHostPort(lan(1), port)}
-A POSTROUTING -s ${clusterCidr} ! -d ${clusterCidr} -j MASQUERADE
-A POSTROUTING -m conntrack --ctstate DNAT -j MASQUERADE
COMMIT\n`;
      machines.get(name).feed(rules, family === 4 ? 'iptables-restore' : 'ip6tables-restore');
    }
  }
  for (const name of ['node1', 'pod11', 'outside'] as const) await machines.get(name).serve('tcp', port);
  await machines.get('node1').serve('tcp', 80);
});
afterAll(() => machines[Symbol.asyncDispose]());

describe.each(['iptables', 'nftables'])('with %s', (rules) => {
  test.each(plans)('nodes reach the server at its IPv$family address, and pods in no way', async ({ lan, pod }) => {
    for (const name of nodeNames) setGuard(name, rules, { server: lan(1), path: '/', node: 'node1' });
    await expectClosed(waysOfPods);
    await expectOpen([
      ['node1', lan(1), port],
      ['node2', lan(1), port],
      ['outside', lan(newAddress), port],
      ['pod21', lan(1), 80],
      ['pod21', pod(1, 11), port],
      ['pod21', lan(9), port],
    ]);
  });

  test('pods of other nodes stay out while the server boots, and has no rules yet', async () => {
    setGuard('node1', rules);
    await expectClosed(everywhere(({ lan }) => [1, reportedAddress].map((number) => ['pod21', lan(number), port])));
  });

  test('only the nodes reach a NAS, and a second write changes nothing', async () => {
    const wanted = { server: addressPlans[4].lan(9), path: '/' };
    const list = () => machines.get('node2').run('nft', '--stateless', 'list', 'ruleset');
    setGuard('node2', rules, wanted);
    const before = list();
    setGuard('node2', rules, wanted);
    expect(list()).toBe(before);
    await expectClosed([['pod21', wanted.server, port]]);
    await expectOpen([['node2', wanted.server, port]]);
  });

  test('after the removal, no rule is left and all those ways are open', async () => {
    setGuard('node2', rules);
    for (const name of nodeNames) expect(machines.get(name).run('nft', 'list', 'ruleset')).not.toMatch(/wherry-nfs/i);
    await expectOpen(waysOfPods);
  });
});
