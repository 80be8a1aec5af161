// Run this file as a whole: tests need the network that earlier tests leave.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PodNetwork, reaches, type TestNode, type TestPod } from '../harness/network/pod-network.ts';

const network = new PodNetwork([4, 6]);
let node: TestNode;
let near: TestPod;
let far: TestPod;

const rules = (): string => ['-4', '-6'].map((family) => node.host.run('ip', family, 'rule')).join('');

beforeAll(async () => {
  await network.start();
  node = await network.add(1);
  const other = await network.add(2);
  await Promise.all([node.start(), other.start()]);
  [near, far] = await Promise.all([node.pod('a'), other.pod('b')]);
  await reaches(near, far);
});
afterAll(() => network[Symbol.asyncDispose]());

test('a host without a VPN gets no routing rule', () => {
  expect(rules()).not.toContain('5000:');
});

test("pods reach each other although a VPN's table has routes around their ranges", async () => {
  node.host.ip('link add vpn0 up mtu 1280 type veth peer name vpn1', 'link set vpn1 up');
  node.host.ip('route add 10.0.0.0/8 dev vpn0 table 52', 'route add fd00:244::/31 dev vpn0 table 52');
  for (const family of ['-4', '-6']) node.host.run('ip', family, 'rule', 'add', 'priority', '5270', 'lookup', '52');
  await node.order({ op: 'ensure' });
  await reaches(near, far);
  await reaches(far, near);
  // No node has this address, so it must not leave through the router.
  expect(node.host.ip('route get 10.244.99.1')).toContain('dev vpn0');
});

test('the rule for an earlier range is removed, and the current ones stay', async () => {
  const before = rules();
  await node.kill();
  node.host.ip('rule add priority 5000 to 10.9.0.0/16 lookup main suppress_prefixlength 0 protocol 201');
  await node.start();
  expect(rules()).toBe(before);
  expect(node.log).not.toContain('rule add');
});

test("the tunnel does not move to the default route while the VPN with the node's address is down", async () => {
  const startVpn = (): string =>
    node.host.ip('link add vpn2 up mtu 1400 type veth peer name vpn3', 'address add 100.64.0.1/32 dev vpn2');
  startVpn();
  await node.start({ addresses: ['100.64.0.1', node.addresses[1]!] });
  node.host.ip('link delete vpn2');
  await node.order({ op: 'ensure' });
  expect(node.host.ip('link show')).not.toContain('wherry.1');
  expect(await node.order({ op: 'mtu' })).toBe(1350);
  startVpn();
  await node.order({ op: 'ensure' });
  expect(node.host.run('ip', '-details', 'link', 'show', 'wherry.1')).toContain('local 100.64.0.1 dev vpn2');
});

test('wherry reset removes the rules of the kubelet, and no others', async () => {
  await node.kill();
  node.host.ip('rule add priority 5000 to 10.9.0.0/16 lookup main');
  const others = rules().replaceAll(/^.* proto 201 *\n/gm, '');
  expect(rules()).not.toBe(others);
  const file = new URL('../../apps/wherry/src/life-cycle/remove/clean-host.ts', import.meta.url).pathname;
  node.host.run(
    process.execPath,
    '--input-type=module',
    '-e',
    `await (await import('${file}')).removePodNetworkInterfaces()`,
  );
  expect(rules()).toBe(others);
});
