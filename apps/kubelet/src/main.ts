#!/usr/bin/env node
import { runDaemon } from '@wherry/daemon';
import { checkStart } from './check-start.ts';
import { readConfigurationFile } from './configuration-file.ts';
import { checkKubeletFlags, kubeletFlags } from './options.ts';
import { runKubelet } from './run-kubelet.ts';

runDaemon({
  name: 'kubelet',
  description: 'Runs the pods that are scheduled to this node, with Docker or a CRI runtime such as containerd.',
  flags: kubeletFlags,
  readConfiguration: readConfigurationFile,
  checkFlags: checkKubeletFlags,
  checkStart,
  run: runKubelet,
});
