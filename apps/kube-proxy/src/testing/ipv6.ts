import { mustParseIp } from '@wherry/basics';
import type { PolicyView } from '@wherry/network-policy';
import { addressesIn, cidrsIn, createModelBuilder, type IpFamily, type ProxyModel } from '@wherry/service-rules';
import { defaultConfig, type Scenario } from './scenarios.ts';

const network = mustParseIp('fd00::').value;

/** Moves each IPv4 address and range in a JSON value into fd00::/96. The spelling is valid, but not the canonical one. */
export function inIPv6<T>(value: T): T {
  const text = JSON.stringify(value).replace(
    /(\d+\.\d+\.\d+\.\d+)(?:\/(\d+))?/g,
    (_, address, prefix) => `FD00:0::${address}${prefix === undefined ? '' : `/${96 + Number(prefix)}`}`,
  );
  return JSON.parse(text.replaceAll('"IPv4"', '"IPv6"'));
}

/** Returns the model of a scenario, or of the same scenario with IPv6 addresses. Its policies are always known. */
export function scenarioModel({ views, config, modelContext = {} }: Scenario, family: IpFamily): ProxyModel {
  const { policies = { policies: [], pods: [], namespaceLabels: new Map() }, serviceCidrs = [] } = modelContext;
  const own = { ...defaultConfig, ...config };
  if (family === 4) return createModelBuilder(own)(views, { policies, serviceCidrs });
  const build = createModelBuilder({
    ...own,
    family,
    clusterCidr: cidrsIn(6, inIPv6([own.clusterCidr ?? '']))[0],
    ownAddresses: addressesIn(6, inIPv6(own.ownAddresses ?? [])),
    nodePortAddresses: own.nodePortAddresses && addressesIn(6, inIPv6(own.nodePortAddresses)),
    localhostNodePorts: false,
    podBridge: 'cbr0',
  });
  return build(inIPv6(views), { policies: policiesInIPv6(policies), serviceCidrs: inIPv6(serviceCidrs) });
}

function policiesInIPv6({ pods, namespaceLabels, ...rest }: PolicyView): PolicyView {
  return { ...inIPv6(rest), namespaceLabels, pods: pods.map((pod) => ({ ...pod, address: network + pod.address })) };
}
