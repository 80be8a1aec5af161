import { common, inert, testsIn, warns, withStatus, type Table } from './table.ts';

const allocator = testsIn('apps/apiserver/src/registry/services/services.integration.test.ts');
const rules = testsIn('apps/kube-proxy/src/testing/scenarios.ts');
const proxiedPorts = testsIn('apps/kube-proxy/src/core/service-ports.test.ts');
const chosen = testsIn('apps/kube-proxy/src/core/endpoints.test.ts');
const hints = testsIn('apps/controller-manager/src/endpoint-slice/hints.test.ts');
const dns = testsIn('apps/cluster-dns/src/core/answer.test.ts');
const controllers = testsIn('apps/controller-manager/src/integration/networking.integration.test.ts');
const scenarios = testsIn('apps/controller-manager/src/testing/scenarios.test.ts');
const balancers = testsIn('apps/cloud-controller-manager/src/run.slow.test.ts');
const pool = testsIn('apps/cloud-controller-manager/src/hosts/assign-addresses.test.ts');
const nodes = testsIn('apps/controller-manager/src/integration/nodes.integration.test.ts');

const packets = testsIn('apps/kube-proxy/src/testing/packet-simulation.test.ts')('sends each packet to an endpoint');
const protocols = { 'SCTP TCP UDP': proxiedPorts('sends each protocol of a port to the endpoint port') };
const families = allocator('a Service gets an address from the range, in clusterIP and clusterIPs');
const dualStack = testsIn('apps/apiserver/src/registry/services/dual-stack.integration.test.ts')(
  'a Service gets one address for each of its families',
);
const alias = dns('returns a CNAME record for an external name');
const affinity = rules('session-affinity');
const slices = scenarios('one slice for each set of ports');

const service: Table = {
  ...withStatus,
  spec: {
    allocateLoadBalancerNodePorts: allocator('without allocateLoadBalancerNodePorts, a Service reserves only'),
    'clusterIP clusterIPs': allocator(
      'an address that is allocated or outside the range is rejected with upstream’s message',
    ).and(packets),
    externalIPs: rules('external-ips'),
    externalName: alias,
    'externalTrafficPolicy internalTrafficPolicy': { 'Cluster Local': packets },
    healthCheckNodePort: testsIn('test/network/packets/external-cases.ts')('learns from the healthCheckNodePort'),
    ipFamilies: { '""': inert('It is the zero value of the type.'), IPv4: families, IPv6: dualStack },
    ipFamilyPolicy: { 'PreferDualStack RequireDualStack': dualStack, SingleStack: families },
    loadBalancerClass: balancers('is ignored if it has the class of another load balancer'),
    loadBalancerIP: pool('has the address that it requests').and(
      balancers('although it requests another one, with an event'),
    ),
    loadBalancerSourceRanges: rules('load-balancer-local-with-source-ranges'),
    ports: { 'appProtocol name targetPort': slices, 'nodePort port': packets, protocol: protocols },
    publishNotReadyAddresses: controllers(
      'publishNotReadyAddresses marks unready pods as ready, and a Service without pods gets an empty slice',
    ),
    selector: controllers(
      'the EndpointSlices and Endpoints of a Service track its ready, unready and terminating pods',
    ),
    sessionAffinity: { ClientIP: affinity, None: rules('cluster-ip-three-endpoints') },
    sessionAffinityConfig: { clientIP: { timeoutSeconds: affinity } },
    trafficDistribution: {
      'PreferClose PreferSameNode PreferSameZone': hints('ready endpoints get hints for their own place'),
    },
    type: {
      'ClusterIP NodePort': packets,
      ExternalName: alias,
      LoadBalancer: balancers('has the address of the node'),
    },
  },
};

const endpointSlice: Table = {
  ...common,
  addressType: {
    FQDN: warns('FQDN', { endpoints: [{ addresses: ['db.example.com'] }] }),
    'IPv4 IPv6': packets,
  },
  endpoints: {
    'addresses nodeName': packets,
    conditions: { 'ready serving terminating': packets },
    deprecatedTopology: warns({ rack: 'a' }),
    hints: { 'forNodes forZones': { name: chosen('traffic goes to the endpoints for this node') } },
    hostname: dns('has a subdomain for the hostname of each endpoint'),
    'targetRef zone': inert('They describe the endpoint for clients.'),
  },
  ports: {
    appProtocol: inert('It is a hint for clients, such as ingress controllers.'),
    'name port': rules('several-ports-tcp-and-udp'),
    protocol: protocols,
  },
};

const mirrored = controllers('mirrored slices keep the names, nodes and targets of addresses');
const endpoints: Table = {
  ...common,
  subsets: {
    'addresses notReadyAddresses': { 'hostname ip nodeName targetRef': mirrored },
    ports: { 'appProtocol name port': mirrored, protocol: { 'SCTP TCP UDP': mirrored } },
  },
};

const policies = testsIn('apps/kube-proxy/src/iptables/policy-rules.test.ts');
const random = policies('allows exactly the connections that the policies of random clusters allow');
const ports = { 'endPort port': random, protocol: { 'SCTP TCP UDP': random } };
const peers = { ipBlock: { 'cidr except': random }, 'namespaceSelector podSelector': random };
const networkPolicy: Table = {
  ...common,
  spec: {
    egress: { ports, to: peers },
    ingress: { ports, from: peers },
    podSelector: random,
    policyTypes: { 'Egress Ingress': random },
  },
};

const taints = testsIn('apps/scheduler/src/testdata/taints-are-tolerated-and-soft-ones-avoided.yaml');
const podRanges = nodes('every node gets its own pod CIDR, also after a restart of the controller').and(
  testsIn('test/network/pod-network.test.ts')('every pod reaches all others'),
);
const node: Table = {
  ...withStatus,
  spec: {
    configSource: warns({ configMap: { name: 'a', namespace: 'b', kubeletConfigKey: 'c' } }),
    externalID: warns('a'),
    'podCIDR podCIDRs': podRanges,
    providerID: balancers('are initialized with the data of their machines'),
    taints: {
      effect: {
        NoExecute: scenarios('not tolerated'),
        NoSchedule: taints('wrong-value'),
        PreferNoSchedule: taints('avoids-soft'),
      },
      'key value': taints('right-value'),
      timeAdded: scenarios('the toleration has expired'),
    },
    unschedulable: nodes('a cordoned node is tainted until it is uncordoned'),
  },
};

export const networkingTables = {
  'v1 Service': service,
  'discovery.k8s.io/v1 EndpointSlice': endpointSlice,
  'v1 Endpoints': endpoints,
  'networking.k8s.io/v1 NetworkPolicy': networkPolicy,
  'v1 Node': node,
};
