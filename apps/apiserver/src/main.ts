#!/usr/bin/env node
import { setFlagsFromString } from 'node:v8';
import { parseIp } from '@wherry/basics';
import { runDaemon } from '@wherry/daemon';
import { checkStart } from './check-start.ts';
import { apiserverFlags } from './flags.ts';
import { runApiserver } from './run.ts';

// With many requests in flight, V8 would take their objects for long-lived ones and create them in its old space, where
// only a full collection frees them. NODE_OPTIONS does not accept this option.
setFlagsFromString('--no-allocation-site-pretenuring');

runDaemon({
  name: 'apiserver',
  component: 'kube-apiserver',
  loadsData: true,
  description: 'Serves the Kubernetes API.',
  flags: apiserverFlags,
  checkFlags({ announcedAddress }) {
    if (announcedAddress !== undefined && parseIp(announcedAddress) === undefined)
      throw new Error(`--announced-address: expected an IP address, not ${JSON.stringify(announcedAddress)}`);
  },
  checkStart,
  // This includes the hand-over of the address. Service managers kill the process after 15 seconds.
  stopTimeoutMs: 14_000,
  run: runApiserver,
});
