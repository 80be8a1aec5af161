import type { EndpointSlice, NetworkPolicy, Service } from '@wherry/api';
import { runProgram } from '@wherry/basics';
import {
  createModelBuilder,
  toPolicyPod,
  Proxier,
  type PolicyView,
  type ProxyConfig,
  type ServiceView,
} from '@wherry/kube-proxy';
import { Iptables } from '@wherry/node-iptables';
import { duration, medianAndRange, type Table } from '../report.ts';

const changes = 20;
const netns = `bench-proxy-${process.pid}`;
const config: ProxyConfig = {
  family: 4,
  nodeName: 'node1',
  clusterCidr: '10.128.0.0/9',
  masqueradeAll: false,
  masqueradeMark: 0x4000,
  localhostNodePorts: true,
};

/** Measures how fast kube-proxy writes its rules in a network namespace: all rules at first, then single changes. */
export async function proxySync(): Promise<Table> {
  const rows: string[][] = [];
  for (const count of [1_000, 10_000]) rows.push(await services(count));
  rows.push(await policies(1_000));
  return { header: ['kube-proxy, until the kernel has the rules', 'first sync', 'one change'], rows };
}

/** Measures Services with two endpoints each, and then the replacement of single endpoints. */
async function services(count: number): Promise<string[]> {
  const views = Array.from({ length: count }, (_, index) => serviceView(index, 0));
  return measure(
    `${count.toLocaleString('en-US')} Services with two endpoints each`,
    () => ({ views, policies: undefined }),
    (round) => {
      views[(round * 37) % count] = serviceView((round * 37) % count, round);
    },
  );
}

/** Measures policies for ten apps, with `count` pods, and then changes of the labels of single pods. */
async function policies(count: number): Promise<string[]> {
  const apps = Array.from({ length: 10 }, (_, index) => `app${index}`);
  const list = apps.map((app, index): NetworkPolicy => {
    const from = [{ podSelector: { matchLabels: { app: apps[(index + 1) % 10] ?? '' } } }];
    const spec = {
      podSelector: { matchLabels: { app } },
      policyTypes: ['Ingress'],
      ingress: [{ from, ports: [{ port: 80 }] }],
    };
    return { metadata: { namespace: 'default', name: app }, spec };
  });
  const pods = Array.from({ length: count }, (_, index) => policyPod(index, apps[index % 10] ?? ''));
  const view = (): PolicyView => ({
    policies: list,
    pods: pods.flatMap((pod) => pod ?? []),
    namespaceLabels: new Map([['default', {}]]),
    podCidr: '10.200.0.0/24',
  });
  return measure(
    `10 NetworkPolicies for ${count.toLocaleString('en-US')} pods, 100 of them on the node`,
    () => ({ views: [], policies: view() }),
    (round) => {
      pods[100 + round * 17] = policyPod(100 + round * 17, apps[(round * 3) % 10] ?? '');
    },
  );
}

async function measure(
  name: string,
  state: () => { readonly views: readonly ServiceView[]; readonly policies: PolicyView | undefined },
  change: (round: number) => void,
): Promise<string[]> {
  await runProgram('ip', ['netns', 'add', netns]);
  try {
    const iptables = await Iptables.open({ prefix: ['nsenter', `--net=/run/netns/${netns}`] });
    const proxier = new Proxier(iptables);
    const buildModel = createModelBuilder(config);
    const sync = (full: boolean) => proxier.sync(buildModel(state().views, { policies: state().policies }), full);
    const startMs = performance.now();
    await sync(true);
    const firstMs = performance.now() - startMs;
    const samples: number[] = [];
    for (let round = 1; round <= changes; round++) {
      change(round);
      const fromMs = performance.now();
      await sync(false);
      samples.push(performance.now() - fromMs);
    }
    return [name, duration(firstMs), medianAndRange('ms', samples)];
  } finally {
    await runProgram('ip', ['netns', 'del', netns]);
  }
}

function serviceView(index: number, round: number): ServiceView {
  const name = `service-${index}`;
  const clusterIP = `10.${96 + (index >> 16)}.${(index >> 8) & 255}.${index & 255}`;
  const address = (part: number): string => `10.${200 + part}.${(index >> 8) & 255}.${index & 255}`;
  const service: Service = {
    metadata: { namespace: 'default', name },
    spec: { clusterIP, ports: [{ name: 'http', port: 80, protocol: 'TCP' }] },
  };
  const slice: EndpointSlice = {
    metadata: { namespace: 'default', name: `${name}-x` },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
    endpoints: [0, round + 1].map((part) => ({ addresses: [address(part)], conditions: { ready: true } })),
  };
  return { service, slices: [slice] };
}

function policyPod(index: number, app: string): ReturnType<typeof toPolicyPod> {
  const ip = `10.200.${Math.floor(index / 100)}.${2 + (index % 100)}`;
  return toPolicyPod(
    {
      metadata: { namespace: 'default', name: `pod-${index}`, labels: { app } },
      spec: { nodeName: index < 100 ? 'node1' : 'node2', containers: [] },
      status: { phase: 'Running', podIP: ip, podIPs: [{ ip }] },
    },
    4,
  );
}
