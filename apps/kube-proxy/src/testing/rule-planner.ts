import type { RuleSet } from '@wherry/node-iptables';
import { createModelBuilder, type ModelBuilder, type ProxyConfig } from '@wherry/service-rules';
import { proxyRules } from '@wherry/service-rules/iptables';

/** Returns a function that turns the objects of a cluster into iptables rules. */
export function createRulePlanner(config: ProxyConfig): (...objects: Parameters<ModelBuilder>) => RuleSet {
  const buildModel = createModelBuilder(config);
  return (views, context) => proxyRules(buildModel(views, context));
}
