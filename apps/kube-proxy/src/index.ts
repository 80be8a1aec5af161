export type { ProxyConfig } from './core/config.ts';
export { createModelBuilder, type ModelBuilder } from './core/model.ts';
export type { ServiceView } from './core/service-model.ts';
export { toPolicyPod, type PolicyView, trimPodForPolicies } from './core/policy/policy-view.ts';
export { HealthCheckServers } from './shell/health-check-servers.ts';
export { removeProxyRules } from './iptables/cleanup.ts';
export { UdpFlowCleaner } from './shell/conntrack.ts';
export { Proxier } from './iptables/proxier.ts';
export { requiredSysctls } from './shell/sysctls.ts';
