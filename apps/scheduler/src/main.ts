import { dirname } from 'node:path';
import { runDaemon } from '@wherry/daemon';
import { checkStart } from './check-start.ts';
import { readConfiguration } from './configuration/read-configuration.ts';
import { flags } from './options.ts';
import { runScheduler } from './run-scheduler.ts';

runDaemon({
  name: 'kube-scheduler',
  description: 'Assigns pods to nodes.',
  flags,
  readConfiguration: (document, path) => readConfiguration(document, dirname(path)),
  checkStart,
  run: runScheduler,
});
