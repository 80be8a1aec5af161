// The kubelet's code for the inside of a container. Simulated nodes load it only if they run programs.
export { parseEnvFile } from './env/env-file.ts';
export { expandVariables, processBudget } from './env/expand.ts';
export { serviceEnv } from './env/service-env.ts';
export { createHostsFile } from './network/pod-files.ts';
export { createPodResolvConf } from './network/resolv-conf.ts';
export { podNames } from './pod/settings/hostname.ts';
export { Prober } from './probes/prober.ts';
export { httpFallbackMessage, ProbeError, resolveContainerPort, type ProbeOutcome } from './probes/probe-state.ts';
export { configMapPlugin } from './volumes/config-map.ts';
export { downwardApiPlugin } from './volumes/downward-api.ts';
export { findVolumeReferences } from './volumes/objects/config-objects.ts';
export { projectedPlugin } from './volumes/projected.ts';
export { secretPlugin } from './volumes/secret.ts';
export { createVolumeFiles, volumeFilesBudget, type FileVolumeType } from './volumes/volume-files.ts';
