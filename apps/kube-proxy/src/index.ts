export { createModelBuilder, type ModelBuilder, type ProxyConfig, type ServiceView } from '@wherry/service-rules';
export { toPolicyPod, type PolicyView } from '@wherry/network-policy';
export { removeProxyRules } from './iptables/cleanup.ts';
export { openNftablesBackend } from './nftables/backend.ts';
export { Proxier } from './iptables/proxier.ts';
