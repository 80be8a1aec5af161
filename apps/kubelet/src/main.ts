#!/usr/bin/env node
import { runDaemon } from '@wherry/daemon';
import { checkStart } from './start/check-start.ts';
import { readConfigurationFile } from './start/configuration-file.ts';
import { checkKubeletFlags, kubeletFlags } from './options.ts';
import { runKubelet } from './start/run-kubelet.ts';

runDaemon({
  name: 'kubelet',
  description: 'Runs the pods that are scheduled to this node, with Docker or a CRI runtime such as containerd.',
  flags: kubeletFlags,
  readConfiguration: readConfigurationFile,
  checkFlags: checkKubeletFlags,
  checkStart,
  run: runKubelet,
});
