import { execSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { Node } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { createCa, issue } from '@wherry/pki';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { checkClusterDns, checkOtherNodes } from '../../apps/wherry/src/checks/cluster/check-network.ts';
import { defaultClusterConfiguration } from '../../apps/wherry/src/config/cluster-configuration.ts';
import type { Host } from '../../apps/wherry/src/config/host.ts';
import { eventually } from '../harness/wait.ts';

// The sandbox is node-20. A network namespace with a TLS server is node-21.
const onOtherNode = 'nsenter --net=/run/netns/other-node';
const sh = (script: string): string => execSync(`set -e; ${script}`, { encoding: 'utf8', stdio: 'pipe' });
const nodes = [20, 21].map((number) => ({
  metadata: { name: `node-${number}`, annotations: { 'wherry.io/version': '1' } },
  spec: { podCIDRs: [`10.244.${number}.0/24`] },
  status: {
    conditions: [{ type: 'Ready', status: 'True', lastHeartbeatTime: new Date().toISOString() }],
    addresses: [{ type: 'InternalIP', address: `10.244.${number}.1` }],
  },
})) as Node[];

beforeAll(async () => {
  sh(`ip netns add other-node
    ip link add to-other mtu 1450 up type veth peer name eth0 mtu 1450 netns other-node
    ip address add 10.244.20.1/23 dev to-other
    ip -n other-node address add 10.244.21.1/23 dev eth0
    ip -n other-node link set eth0 up`);
  const { cert, key } = await issue(await createCa('test'), { commonName: 'node-21', usages: ['server'] });
  const script = `https.createServer(${JSON.stringify({ cert, key })}).listen(10250, console.log)`;
  const server = spawn('nsenter', ['--net=/run/netns/other-node', process.execPath, '-e', script]);
  await once(server.stdout, 'data');
  return () => {
    server.kill();
    sh('ip link delete to-other; ip netns delete other-node');
  };
});

async function check(name: string) {
  const host = { nodeName: 'node-20', role: 'worker', cluster: defaultClusterConfiguration() } as Host;
  return (await checkOtherNodes(host, nodes)).find((finding) => finding.check === name);
}

function drop(chainAndMatch: string): void {
  sh(`${onOtherNode} iptables -A ${chainAndMatch} -j DROP`);
  onTestFinished(() => void sh(`${onOtherNode} iptables -F`));
}

test('a path that carries the MTU exactly is healthy', async () => {
  drop('INPUT -m length --length 1451:65535');
  await eventually(async () => expect(await check('pod traffic')).toMatchObject({ ok: true }));
});

test.each([
  { chain: 'INPUT', lost: 1_450, advice: 1_400 },
  { chain: 'INPUT', lost: 1_250, advice: 1_200 },
  { chain: 'OUTPUT', lost: 1_400, advice: 1_280 },
])('the loss of $lost bytes in $chain is found', async ({ chain, lost, advice }) => {
  drop(`${chain} -m length --length ${lost}:65535`);
  const remedy = expect.stringContaining(`kubelet.network-mtu=${advice}`);
  expect(await check('pod traffic')).toMatchObject({ ok: false, remedy });
});

test.each([
  ['kubelet ports', 10_250],
  ['kube-proxy ports', 10_256],
])('a worker warns about closed %s', async (name, port) => {
  drop(`INPUT -p tcp --dport ${port}`);
  expect(await check(name)).toMatchObject({ ok: false, fatal: false, remedy: expect.stringContaining(`${port}/tcp`) });
});

test('a silent DNS pod is found although the Service answers', async () => {
  sh('ip address add 10.96.0.10/32 dev to-other');
  await using service = createSocket('udp4');
  service.on('message', (query, { port, address }) => {
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const oneAnswer = Buffer.from('81800001000100000000', 'hex');
    const addressRecord = Buffer.from('c00c000100010000001e00040a600001', 'hex');
    service.send([query.subarray(0, 2), oneAnswer, question, addressRecord], port, address);
  });
  await once(service.bind(53, '10.96.0.10'), 'listening');
  const client = {
    request: async () => ({ subsets: [{ addresses: [{ ip: '10.244.21.1' }] }] }),
  } as unknown as RestClient;
  const findings = await checkClusterDns({ cluster: defaultClusterConfiguration() } as Host, client);
  expect(findings).toMatchObject([{ ok: false, fatal: false, problem: expect.stringContaining('10.244.21.1') }]);
});
