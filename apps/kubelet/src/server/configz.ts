import { formatDuration } from '@wherry/basics';
import type { KubeletOptions } from '../options.ts';
import type { RuntimeInfo } from '../runtime/container-runtime.ts';

/**
 * Creates the response of /configz: the kubelet's configuration, with the field names of upstream's
 * KubeletConfiguration.
 */
export function configz(options: KubeletOptions, { cgroupDriver }: Pick<RuntimeInfo, 'cgroupDriver'>): object {
  return {
    kubeletconfig: {
      enableServer: true,
      staticPodPath: options.staticPodPath,
      fileCheckFrequency: formatDuration(options.fileCheckFrequency),
      enableSystemLogHandler: options.enableSystemLogHandler,
      enableSystemLogQuery: options.enableSystemLogQuery,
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
      cgroupRoot: options.cgroupRoot,
      systemReserved: options.systemReserved,
      kubeReserved: options.kubeReserved,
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
      shutdownGracePeriod: formatDuration(options.shutdownGracePeriod),
      shutdownGracePeriodCriticalPods: formatDuration(options.shutdownGracePeriodCriticalPods),
      containerLogMaxSize: options.containerLogMaxSize,
      containerLogMaxFiles: options.containerLogMaxFiles,
      podLogsDir: options.podLogsDir,
      allowedUnsafeSysctls: options.allowedUnsafeSysctls,
      registerNode: options.registerNode,
      containerRuntimeEndpoint: options.containerRuntimeEndpoint,
    },
  };
}
