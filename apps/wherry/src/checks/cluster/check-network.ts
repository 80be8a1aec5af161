import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Endpoints, EndpointSlice, NetworkPolicy, Node } from '@wherry/api';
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
import { hasAddress } from '../../host/network/host-address.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { isNodeReady } from '../node-state.ts';

const timeoutMs = 4_000;
/** All nodes are tried at the same time, so their number needs a limit. */
const maxNodes = 200;
const maxPodsPerRange = 2;
/** The kernel of a pod refuses connections to this port, so its program does not notice the check. */
const discardPort = 9;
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
  const between = tunnelPorts[backend] ?? 'packets with the addresses of pods';
  const checks = [
    // Only apiservers connect to kubelets. With WireGuard, they use the pod network.
    host.role === 'worker' || backend === 'wireguard'
      ? undefined
      : tryNodes('kubelet ports', others, (node) => tryPort(internalIpOf(node), node), {
          effect: 'logs, exec and metrics of their pods fail',
          remedy: `allow ${kubeletPort}/tcp from control planes to these hosts, and run "wherry doctor" there`,
        }),
    ...families.map((family) => {
      const source = own === undefined ? undefined : gatewayOf(own, family);
      // The network of an add-on need not have an address of the node in its range.
      if (source === undefined || !hasAddress(source) || backend === 'none') return undefined;
      const check = family === families[0] ? 'pod traffic' : `pod traffic, IPv${family}`;
      return tryNodes(check, others, (node) => tryPort(gatewayOf(node, family), node, source), {
        effect: 'pods of this host cannot reach their pods',
        remedy: `allow ${between} between the hosts, also in firewalls outside of them, and run "wherry doctor" on these nodes`,
      });
    }),
  ];
  return await Promise.all(checks.filter((check) => check !== undefined));
}

/**
 * Connects from this host to pods of each other node, as a NodePort does. Unlike packets to a node's bridge, these
 * must pass its rules for forwarding. A failure is only a warning, because the pods may just have ended.
 */
export async function checkOtherPods(paths: ClusterPaths, host: Host, nodes: readonly Node[]): Promise<Finding[]> {
  const others = otherNodes(host, nodes);
  if (others.length === 0 || host.cluster.podNetwork.backend === 'none') return [];
  // Only kube-proxy may list these resources on every host.
  await using client = new RestClient(loadKubeconfig({ path: kubeconfigPath(paths, 'kube-proxy') }).config);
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

/** Asks the cluster's DNS Service for a name. Returns no finding if the add-on is disabled. */
export async function checkClusterDns({ cluster }: Host, client: RestClient): Promise<Finding[]> {
  const check = 'cluster DNS';
  const path = '/api/v1/namespaces/kube-system/endpoints/kube-dns';
  const endpoints = await client.request<Endpoints>({ method: 'GET', path, timeoutMs }).catch((error: unknown) => {
    if (isStatusReason(error, 'NotFound')) return undefined;
    throw error;
  });
  if (endpoints === undefined) return [];
  const pods = 'kubectl -n kube-system get pods -o wide';
  if (!(endpoints.subsets ?? []).some(({ addresses }) => (addresses ?? []).length > 0))
    return [{ check, ok: false, fatal: false, problem: 'no DNS pod is ready yet', remedy: `watch "${pods}"` }];
  const address = dnsServiceIp(cluster);
  const resolver = new Resolver({ timeout: timeoutMs / 4, tries: 2 });
  resolver.setServers([address]);
  try {
    const type = familyOf(address) === 4 ? 'A' : 'AAAA';
    await resolver.resolve(`kubernetes.default.svc.${cluster.networking.dnsDomain}`, type);
    return [{ check, ok: true, fatal: true, found: `answers on ${address}` }];
  } catch (error) {
    const problem = `${address} does not answer this host (${(error as NodeJS.ErrnoException).code}): its pods cannot resolve names`;
    const remedy = `check kube-proxy on this host, and the pod traffic to the nodes that "${pods}" shows`;
    return [{ check, ok: false, fatal: true, problem, remedy }];
  }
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
  const port = node.status?.daemonEndpoints?.kubeletEndpoint?.Port ?? kubeletPort;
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
