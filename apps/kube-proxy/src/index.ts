export type { ProxyConfig } from './core/config.ts';
export { createModelBuilder, type ModelBuilder } from './core/model.ts';
export type { ServiceView } from './core/service-model.ts';
export { toPolicyPod, type PolicyView } from '@wherry/network-policy';
export { removeProxyRules } from './iptables/cleanup.ts';
export { openNftablesBackend } from './nftables/backend.ts';
export { Proxier } from './iptables/proxier.ts';
