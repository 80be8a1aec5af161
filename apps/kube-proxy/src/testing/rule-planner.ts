import type { RuleSet } from '@wherry/node-iptables';
import type { ProxyConfig } from '../core/config.ts';
import { createModelBuilder, type ModelBuilder } from '../core/model.ts';
import { proxyRules } from '../iptables/rule-set.ts';

/** Returns a function that turns the objects of a cluster into iptables rules. */
export function createRulePlanner(config: ProxyConfig): (...objects: Parameters<ModelBuilder>) => RuleSet {
  const buildModel = createModelBuilder(config);
  return (views, context) => proxyRules(buildModel(views, context));
}
