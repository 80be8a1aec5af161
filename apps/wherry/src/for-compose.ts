// The steps of `wherry init` that apps/compose runs in containers.
export { appImages } from './add-ons/images/app-images.ts';
export { buildDemoImage } from './add-ons/images/demo.ts';
export { keepAddOnsCurrent } from './add-ons/keep-add-ons-current.ts';
export { ensureBootstrapObjects } from './certs/bootstrap/bootstrap-objects.ts';
export { defaultClusterConfiguration } from './config/cluster-configuration.ts';
export { createKubeletLink } from './host/files/kubelet-link.ts';
export { hasHadStore } from './host/store-folders.ts';
export { writeKubeconfigs } from './host/kubeconfigs/kubeconfigs.ts';
export { clusterPaths } from './host/paths.ts';
export { hasEnded } from './host/processes/proc.ts';
export { type Service, Supervisor } from './daemons/supervisor/supervisor.ts';
export { runWherry } from './host/processes/processes.ts';
export { requireHostRuntime } from './runtimes/open-runtime.ts';
