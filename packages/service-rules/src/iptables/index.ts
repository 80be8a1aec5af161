export { randomBalancer, type Balancer } from './balancer.ts';
export {
  canaryChain,
  chainOwnership,
  endpointChain,
  freePortList,
  markMasqueradeChain,
  policyChain,
  postroutingChain,
  servicePortChain,
  servicesChain,
  sourceRangesChain,
} from './chain-names.ts';
export { policyRules } from './policy-rules.ts';
export { proxyRules } from './rule-set.ts';
