#!/usr/bin/env node
import { runDaemon } from '@wherry/daemon';
import { proxyFlags } from './flags.ts';
import { removeProxyRules } from './iptables/cleanup.ts';
import { runProxy } from './shell/run-proxy.ts';

runDaemon({
  name: 'kube-proxy',
  description: 'Routes the traffic of Services to their pods, with iptables rules on this node.',
  flags: proxyFlags,
  async run(context) {
    if (!context.flags.cleanup) return runProxy(context);
    context.log.info({ chains: await removeProxyRules() }, 'removed all chains of kube-proxy');
    process.exit(0);
  },
});
