import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { connect } from 'node:net';
import {
  type Endpoints,
  type EndpointSlice,
  isNodeReady,
  type NetworkPolicy,
  type Node,
  type Service,
} from '@wherry/api';
import { isWireguardMember, wireguard } from '@wherry/api/wireguard';
import { addressAt, cidrContains, familyOf, formatIp, joinHostPort, parseCidr, parseIp } from '@wherry/basics';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { dnsServiceIp } from '../../config/cluster-configuration.ts';
import { type Family, familiesOf } from '../../config/cluster-ranges.ts';
import { type Host, kubeletPort } from '../../config/host.ts';
import { kubeconfigPath } from '../../daemons/components.ts';
import { versionAnnotation } from '../../daemons/managers/versions.ts';
import { asWarning, type Finding } from '../../host/finding.ts';
import { knownApiservers } from '../../host/kubeconfigs/known-apiservers.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { findPathMtu, readMtu } from './path-mtu.ts';

const timeoutMs = 4_000;
/** All nodes are tried at the same time, so their number needs a limit. */
const maxNodes = 200;
const maxPodsPerRange = 2;
/** The kernel of a pod refuses connections to this port, so its program does not notice the check. */
const discardPort = 9;
const kubeProxyPort = 10_256;
const maxDnsPods = 20;
const tunnelPorts: Readonly<Record<string, string>> = { vxlan: '8472/udp', wireguard: `${wireguard.port}/udp` };

export function internalIpOf({ status }: Node): string | undefined {
  return status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
}

/** Connects to the kubelet of each other ready node: at the address of its host, and through the pod network. */
export async function checkOtherNodes(host: Host, nodes: readonly Node[]): Promise<Finding[]> {
  const others = otherNodes(host, nodes);
  if (others.length === 0) return [];
  const own = nodes.find(({ metadata }) => metadata.name === host.nodeName);
  const families = familiesOf(host.cluster.networking);
  const { backend } = host.cluster.podNetwork;
  const checks = [
    // With WireGuard, these ports are reached through the pod network.
    ...(backend === 'wireguard' ? [] : [checkKubeletPorts(host, others), checkKubeProxyPorts(others)]),
    ...families.map(async (family) => {
      const source = own === undefined ? undefined : gatewayOf(own, family);
      // The network of an add-on need not have an address of the node in its range.
      if (source === undefined || backend === 'none') return undefined;
      const check = family === families[0] ? 'pod traffic' : `pod traffic, IPv${family}`;
      return await checkPodTraffic(check, others, source, backend);
    }),
  ];
  return (await Promise.all(checks)).filter((found) => found !== undefined);
}

/**
 * Connects from this host to pods of each other node, as a NodePort does. Unlike packets to a node's bridge, these
 * must pass its rules for forwarding. A failure is only a warning, because the pods may just have ended.
 */
export async function checkOtherPods(paths: ClusterPaths, host: Host, nodes: readonly Node[]): Promise<Finding[]> {
  const others = otherNodes(host, nodes);
  if (others.length === 0 || host.cluster.podNetwork.backend === 'none') return [];
  // Only kube-proxy may list these resources on every host.
  const { config } = loadKubeconfig({ path: kubeconfigPath(paths, 'kube-proxy') });
  // The servers in that kubeconfig may all have been replaced.
  await using client = new RestClient({ ...config, servers: knownApiservers(paths) });
  const list = async <T>(path: string): Promise<T[]> =>
    (await client.request<{ items: T[] }>({ method: 'GET', path, timeoutMs })).items;
  const [slices, policies] = await Promise.all([
    list<EndpointSlice>('/apis/discovery.k8s.io/v1/endpointslices'),
    list<NetworkPolicy>('/apis/networking.k8s.io/v1/networkpolicies'),
  ]);
  const guarded = new Set(policies.map(({ metadata }) => metadata.namespace));
  const ready = slices
    .filter(({ metadata }) => !guarded.has(metadata.namespace))
    .flatMap(({ endpoints }) => (endpoints ?? []).filter(({ conditions }) => conditions?.ready === true));
  const byNode = Map.groupBy(ready, ({ nodeName }) => nodeName);
  const podsOf = (node: Node): string[][] =>
    podAddressesOf(
      node,
      (byNode.get(node.metadata.name) ?? []).flatMap(({ addresses }) => addresses),
    );
  const withPods = others.filter((node) => podsOf(node).length > 0);
  if (withPods.length === 0) return [];
  const attempt = async (node: Node): Promise<string | undefined> =>
    (await Promise.all(podsOf(node).map(tryAnyPod))).find((problem) => problem !== undefined);
  const effect = 'this host and its NodePorts cannot reach their pods';
  const remedy =
    'let these nodes forward packets from the other hosts to pods; "wherry doctor" there checks their firewall';
  return [asWarning(await tryNodes('traffic to pods', withPods, attempt, { effect, remedy }))];
}

/** Asks the cluster's DNS Service and each of its pods for a name. Returns no finding if the cluster has no DNS. */
export async function checkClusterDns(host: Host, client: RestClient): Promise<Finding[]> {
  const { cluster } = host;
  const check = 'cluster DNS';
  const path = '/api/v1/namespaces/kube-system/endpoints/kube-dns';
  const endpoints = await client.request<Endpoints>({ method: 'GET', path, timeoutMs }).catch((error: unknown) => {
    if (isStatusReason(error, 'NotFound')) return undefined;
    throw error;
  });
  if (endpoints === undefined) return await checkOtherDnsService(host, client);
  const pods = 'kubectl -n kube-system get pods -o wide';
  const ready = (endpoints.subsets ?? []).flatMap(({ addresses }) => addresses ?? []);
  const servers = ready.slice(0, maxDnsPods).map(({ ip }) => ip);
  if (servers.length === 0)
    return [{ check, ok: false, fatal: false, problem: 'no DNS pod is ready yet', remedy: `watch "${pods}"` }];
  const address = dnsServiceIp(cluster);
  const name = `kubernetes.default.svc.${cluster.networking.dnsDomain}`;
  // The Service chooses one pod for each query, so its answer proves nothing about the others.
  const [failure, ...ofPods] = await Promise.all([address, ...servers].map((server) => tryDnsServer(server, name)));
  const remedy = `check kube-proxy on this host, and the pod traffic to the nodes that "${pods}" shows`;
  if (failure !== undefined) {
    const problem = `${address} does not answer this host (${failure}): its pods cannot resolve names`;
    return [{ check, ok: false, fatal: true, problem, remedy }];
  }
  const silent = servers.filter((_, index) => ofPods[index] !== undefined);
  if (silent.length === 0) return [{ check, ok: true, fatal: true, found: `answers on ${address}` }];
  const problem = `no answer from the DNS pod at ${silent.join(', ')}: some queries fail`;
  return [{ check, ok: false, fatal: false, problem, remedy }];
}

/** Finds a replacement of the add-on that lacks the address which pods use, as CoreDNS with its chart's defaults does. */
async function checkOtherDnsService({ cluster, kubeletExtraArgs = [] }: Host, client: RestClient): Promise<Finding[]> {
  if (kubeletExtraArgs.some(({ name }) => name === 'cluster-dns')) return [];
  const path = '/api/v1/namespaces/kube-system/services';
  const { items } = await client.request<{ items: Service[] }>({ method: 'GET', path, timeoutMs });
  const address = dnsServiceIp(cluster);
  const server = items.find(({ spec }) => spec.ports?.some(({ port }) => port === 53));
  if (server === undefined || items.some(({ spec }) => spec.clusterIP === address)) return [];
  const problem = `pods send their queries to ${address}, but the Service kube-system/${server.metadata.name} has ${server.spec.clusterIP}`;
  const remedy = `create the Service again with the cluster IP ${address}`;
  return [{ check: 'cluster DNS', ok: false, fatal: false, problem, remedy }];
}

/** Returns the reason why a server did not resolve the name. */
async function tryDnsServer(address: string, name: string): Promise<string | undefined> {
  const resolver = new Resolver({ timeout: timeoutMs / 4, tries: 2 });
  resolver.setServers([address]);
  try {
    await resolver.resolve(name, familyOf(address) === 4 ? 'A' : 'AAAA');
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? String(error);
  }
}

async function checkKubeletPorts({ role }: Host, nodes: readonly Node[]): Promise<Finding> {
  const isWorker = role === 'worker';
  const found = await tryNodes('kubelet ports', nodes, (node) => tryPort(internalIpOf(node), node), {
    effect: isWorker ? 'a metrics-server on this host cannot read them' : 'logs, exec and metrics of their pods fail',
    remedy: `allow ${kubeletPort}/tcp between the hosts, and run "wherry doctor" on these nodes`,
  });
  return isWorker ? asWarning(found) : found;
}

async function checkKubeProxyPorts(nodes: readonly Node[]): Promise<Finding> {
  const attempt = async (node: Node): Promise<string | undefined> => {
    const host = internalIpOf(node);
    return host === undefined ? 'it has no address' : await tryConnection({ host, port: kubeProxyPort }, false);
  };
  const effect = 'the add-on load-balancer cannot check their ports from this host';
  const remedy = `allow ${kubeProxyPort}/tcp between the hosts, and run "wherry status" on these nodes`;
  return asWarning(await tryNodes('kube-proxy ports', nodes, attempt, { effect, remedy }));
}

/** Connects from this node's bridge at `source` to those of other nodes, and then sends full-sized packets. */
async function checkPodTraffic(
  check: string,
  nodes: readonly Node[],
  source: string,
  backend: string,
): Promise<Finding | undefined> {
  const mtu = await readMtu(source);
  if (mtu === undefined) return undefined;
  const family = familyOf(source);
  const between = tunnelPorts[backend] ?? 'packets with the addresses of pods';
  const connected = await tryNodes(check, nodes, (node) => tryPort(gatewayOf(node, family), node, source), {
    effect: 'pods of this host cannot reach their pods',
    remedy: `allow ${between} between the hosts, also in firewalls outside of them, and run "wherry doctor" on these nodes`,
  });
  if (!connected.ok) return connected;
  const isTunnel = backend in tunnelPorts;
  const paths = await Promise.all(
    nodes.map(async (node) => {
      const path = { host: gatewayOf(node, family)!, port: kubeletPortOf(node), localAddress: source };
      return { name: node.metadata.name, size: await findPathMtu(path, mtu, isTunnel) };
    }),
  );
  const narrow = paths.filter(({ size = mtu }) => size < mtu);
  if (narrow.length === 0) {
    const passed = paths.filter(({ size }) => size === mtu).length;
    return { ...connected, found: `${connected.found}, ${passed} also to packets of ${mtu} bytes` };
  }
  const names = narrow.map(({ name }) => name).join(', ');
  const problem = `large packets (MTU ${mtu}) are lost between this host and ${names}: connections open and then hang`;
  const remedy = mtuRemedy(Math.min(...narrow.map(({ size = mtu }) => size)), family, isTunnel);
  return { check, ok: false, fatal: true, problem, remedy };
}

function mtuRemedy(mtu: number, family: Family, isTunnel: boolean): string {
  if (family === 6 && mtu < 1_280) return 'repair the path, because IPv6 allows no kubelet.network-mtu below 1280';
  const command = `run "wherry settings set kubelet.network-mtu=${mtu}" on the hosts at both ends`;
  // Running pods keep their MTU. Only a tunnel reports the smaller one to them.
  return isTunnel ? command : `${command}, and replace their pods`;
}

function kubeletPortOf({ status }: Node): number {
  return status?.daemonEndpoints?.kubeletEndpoint?.Port ?? kubeletPort;
}

function otherNodes(host: Host, nodes: readonly Node[]): Node[] {
  const ready = nodes
    .filter((node) => node.metadata.name !== host.nodeName && isNodeReady(node))
    .filter((node) => host.cluster.podNetwork.backend !== 'wireguard' || isWireguardMember(node));
  // Simulated nodes and those of upstream's kubelet have no such annotation, and not Wherry's pod network.
  return ready.filter(({ metadata }) => metadata.annotations?.[versionAnnotation] !== undefined).slice(0, maxNodes);
}

/** Returns a few addresses for each range of a node. Users can write any address into an EndpointSlice. */
function podAddressesOf({ spec }: Node, addresses: readonly string[]): string[][] {
  const ips = [...new Set(addresses)].flatMap((address) => parseIp(address) ?? []);
  return (spec.podCIDRs ?? [])
    .flatMap((text) => parseCidr(text) ?? [])
    .map((range) =>
      ips
        .filter((ip) => cidrContains(range, ip))
        .slice(0, maxPodsPerRange)
        .map(formatIp),
    )
    .filter((found) => found.length > 0);
}

async function tryAnyPod(addresses: readonly string[]): Promise<string | undefined> {
  const problems = await Promise.all(addresses.map((host) => tryConnection({ host, port: discardPort }, true)));
  return problems.includes(undefined) ? undefined : problems[0];
}

async function tryNodes(
  check: string,
  nodes: readonly Node[],
  attempt: (node: Node) => Promise<string | undefined>,
  { effect, remedy }: { effect: string; remedy: string },
): Promise<Finding> {
  const results = await Promise.all(nodes.map(attempt));
  const failed = nodes.flatMap(({ metadata }, i) =>
    results[i] === undefined ? [] : [`${metadata.name} (${results[i]})`],
  );
  if (failed.length === 0)
    return { check, ok: true, fatal: true, found: `${nodes.length} of ${nodes.length} other ready nodes answer` };
  return { check, ok: false, fatal: true, problem: `no connection to ${failed.join(', ')}: ${effect}`, remedy };
}

/** Returns the reason why no connection to the kubelet's port was opened. */
async function tryPort(address: string | undefined, node: Node, localAddress?: string): Promise<string | undefined> {
  if (address === undefined) return 'it has no address';
  const port = kubeletPortOf(node);
  // A refusal has also come through the pod network, from a kubelet that listens only on the address of its host.
  return await tryConnection({ host: address, port, localAddress }, localAddress !== undefined);
}

async function tryConnection(
  target: { host: string; port: number; localAddress?: string | undefined },
  isRefusalAnAnswer: boolean,
): Promise<string | undefined> {
  const socket = connect(target);
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) });
    return undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ECONNREFUSED' && isRefusalAnAnswer) return undefined;
    return `${joinHostPort(target.host, target.port)}, ${code === 'ABORT_ERR' ? 'no answer' : code}`;
  } finally {
    socket.destroy();
  }
}

/** Returns the address of a node's bridge, which is the first one of its pod range. */
function gatewayOf({ spec }: Node, family: Family): string | undefined {
  const range = (spec.podCIDRs ?? [spec.podCIDR ?? '']).map(parseCidr).find((one) => one?.family === family);
  return range === undefined ? undefined : formatIp(addressAt(range, 1));
}
