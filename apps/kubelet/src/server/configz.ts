import type { EngineFeatures } from '../runtime/docker/engine/engine-features.ts';
import type { KubeletOptions } from '../options.ts';

/**
 * Creates the response of /configz: the kubelet's configuration, with the field names of upstream's
 * KubeletConfiguration.
 */
export function configz(options: KubeletOptions, { cgroupDriver }: Pick<EngineFeatures, 'cgroupDriver'>): object {
  return {
    kubeletconfig: {
      enableServer: true,
      enableSystemLogHandler: options.enableSystemLogHandler,
      enableSystemLogQuery: false,
      readOnlyPort: 0,
      streamingConnectionIdleTimeout: formatDuration(options.streamingConnectionIdleTimeout),
      makeIPTablesUtilChains: true,
      address: options.address,
      port: options.port,
      tlsCertFile: options.tlsCertFile,
      tlsPrivateKeyFile: options.tlsPrivateKeyFile,
      rotateCertificates: options.rotateCertificates,
      serverTLSBootstrap: options.rotateServerCertificates,
      authentication: {
        x509: { clientCAFile: options.clientCaFile },
        webhook: { enabled: true, cacheTTL: '1m0s' },
        anonymous: { enabled: false },
      },
      authorization: { mode: 'Webhook' },
      healthzPort: options.healthzPort,
      healthzBindAddress: options.healthzBindAddress,
      clusterDomain: options.clusterDomain,
      clusterDNS: options.clusterDns,
      nodeStatusUpdateFrequency: formatDuration(options.nodeStatusUpdateFrequency),
      nodeStatusReportFrequency: formatDuration(options.nodeStatusReportFrequency),
      nodeLeaseDurationSeconds: options.nodeLeaseDurationSeconds,
      imageMinimumGCAge: formatDuration(options.imageMinimumGCAge),
      imageMaximumGCAge: formatDuration(options.imageMaximumGCAge),
      imageGCHighThresholdPercent: options.imageGCHighThresholdPercent,
      imageGCLowThresholdPercent: options.imageGCLowThresholdPercent,
      cgroupDriver,
      runtimeRequestTimeout: formatDuration(options.runtimeRequestTimeout),
      maxPods: options.maxPods,
      podPidsLimit: options.podPidsLimit,
      seccompDefault: options.seccompDefault,
      podCIDR: options.podCidr,
      resolvConf: options.resolvConf,
      evictionHard: options.evictionHard,
      evictionSoft: options.evictionSoft,
      evictionSoftGracePeriod: options.evictionSoftGracePeriod,
      evictionPressureTransitionPeriod: formatDuration(options.evictionPressureTransitionPeriod),
      evictionMaxPodGracePeriod: options.evictionMaxPodGracePeriod,
      evictionMinimumReclaim: options.evictionMinimumReclaim,
      containerLogMaxSize: options.containerLogMaxSize,
      containerLogMaxFiles: options.containerLogMaxFiles,
      podLogsDir: options.podLogsDir,
      allowedUnsafeSysctls: options.allowedUnsafeSysctls,
      registerNode: options.registerNode,
      containerRuntimeEndpoint: options.containerRuntimeEndpoint,
    },
  };
}

/** Formats a duration as Go does: 5m0s, 1m30s, 500ms. */
export function formatDuration(ms: number): string {
  if (ms > 0 && ms < 1000) return `${ms}ms`;
  const [hours, minutes, seconds] = [Math.floor(ms / 3_600_000), Math.floor(ms / 60_000) % 60, (ms % 60_000) / 1000];
  if (hours > 0) return `${hours}h${minutes}m${seconds}s`;
  return minutes > 0 ? `${minutes}m${seconds}s` : `${seconds}s`;
}
