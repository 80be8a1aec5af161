#!/usr/bin/env node
import { runDaemon } from '@wherry/daemon';
import { certificateFlags } from './flags.ts';
import { runIngressCertificates } from './run.ts';

runDaemon({
  name: 'ingress-certificates',
  description: 'Orders and renews the certificates of Ingresses by ACME.',
  flags: certificateFlags,
  run: runIngressCertificates,
});
