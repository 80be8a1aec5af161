export {
  addressToNumber,
  cidrAddresses,
  compareAddresses,
  difference,
  intersection,
  numberToAddress,
  toCidrs,
  union,
  type AddressSet,
  type IpFamily,
} from './address-set.ts';
export { admits, isBetweenPodAndItsNode } from './connections.ts';
export { PeerResolver } from './peer-resolver.ts';
export {
  policyModel,
  allowedTraffic,
  indexPolicies,
  type AllowedTraffic,
  type LocalPod,
  type PolicyModel,
  type PolicySet,
} from './policy-model.ts';
export { allPorts, toPortProtocol, type PortProtocol, type PortRange } from './policy-ports.ts';
export { podAddress, toPolicyPod, trimPodForPolicies, type PolicyPod, type PolicyView } from './policy-view.ts';
