#!/usr/bin/env node
import { runDaemon } from '@wherry/daemon';
import { checkStart } from './check-start.ts';
import { apiserverFlags } from './flags.ts';
import { runApiserver } from './run.ts';

runDaemon({
  name: 'apiserver',
  component: 'kube-apiserver',
  loadsData: true,
  description: 'Serves the Kubernetes API.',
  flags: apiserverFlags,
  checkStart,
  run: runApiserver,
});
