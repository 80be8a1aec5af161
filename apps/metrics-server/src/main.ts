import { runDaemon } from '@wherry/daemon';
import { metricsFlags, validateFlags } from './flags.ts';
import { runMetricsServer } from './shell/run-metrics-server.ts';

runDaemon({
  name: 'metrics-server',
  description: 'Serves the CPU and memory usage of nodes and pods (metrics.k8s.io), which it reads from the kubelets.',
  flags: metricsFlags,
  checkStart: async ({ flags }) => validateFlags(flags),
  run: runMetricsServer,
});
