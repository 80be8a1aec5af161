#!/usr/bin/env node
import { runDaemon } from '@wherry/daemon';
import { proxyFlags } from './flags.ts';
import { checkStart } from './shell/check-start.ts';
import { removeAllRules } from './shell/modes.ts';
import { runProxy } from './shell/run-proxy.ts';

runDaemon({
  name: 'kube-proxy',
  description: 'Routes the traffic of Services to their pods, with rules in the kernel of this node.',
  flags: proxyFlags,
  checkStart,
  async run(context) {
    if (!context.flags.cleanup) return runProxy(context);
    context.log.info({ removed: await removeAllRules() }, 'removed all rules of kube-proxy');
    process.exit(0);
  },
});
