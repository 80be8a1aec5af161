import { cpus, totalmem } from 'node:os';
import { quantityValue, tryParseQuantity } from '@wherry/apimachinery';
import { usualConfigurationFolder, usualPluginFolders } from '@wherry/cni';
import {
  booleanFlag,
  durationFlag,
  integerFlag,
  listFlag,
  mapFlag,
  stringFlag,
  tracingFlags,
  type DaemonContext,
  type FlagValues,
} from '@wherry/daemon';
import { parseCgroupRoot } from './cgroups/cgroup-paths.ts';
import { parseReserved } from './cgroups/reserved-resources.ts';
import { defaultHardThresholds, parseThresholds } from './eviction/thresholds.ts';
import { defaultPauseImage } from './runtime/container-config.ts';

/**
 * The kubelet's flags. Names are the same as in upstream. configuration-file.ts maps KubeletConfiguration to them.
 */
export const kubeletFlags = {
  kubeconfig: stringFlag(
    'Path to a kubeconfig file with the address of the apiserver and the credentials for it',
    '/etc/wherry/kubelet.kubeconfig',
  ),
  fallbackApiserver: stringFlag(
    'URL to try if no server of --kubeconfig answers, such as the virtual IP address of the API',
  ),
  bootstrapKubeconfig: stringFlag(
    'Path to a kubeconfig file for requesting a client certificate, if the file in --kubeconfig does not exist or its certificate has expired; --kubeconfig is then written',
    '',
  ),
  rotateCertificates: booleanFlag('Request a new client certificate before the current one expires', false),
  rotateServerCertificates: booleanFlag(
    'Request a serving certificate from the cluster, and renew it before it expires; until the request is approved, the kubelet uses a self-signed certificate',
    false,
  ),
  hostnameOverride: stringFlag("Name of the node; defaults to the host's name", ''),
  nodeIp: stringFlag(
    'IP address of the node, or one of each family with a comma between them; defaults to the addresses of the interface with the default route, in the families of --cluster-cidr',
    '',
  ),
  rootDir: stringFlag(
    'Directory for files of pods (such as volumes) and the state of the pod network',
    '/var/lib/wherry/kubelet',
  ),
  publicRootDir: stringFlag(
    'Another path of --root-dir, under which CSI drivers see that directory, such as /var/lib/kubelet; defaults to --root-dir',
    '',
  ),
  home: stringFlag(
    'Value of the label io.wherry.home on the containers of this kubelet, which must be unique if several kubelets use the same container runtime; defaults to --root-dir',
    '',
  ),
  shareRootDir: booleanFlag(
    'Mount --root-dir onto itself as a shared mount, unless it is on one. CSI drivers need a shared mount',
    false,
  ),
  staticPodPath: stringFlag(
    'Directory with the manifests of static pods, or a single manifest; it is read only if root alone can write it',
    '',
    { flag: 'pod-manifest-path' },
  ),
  fileCheckFrequency: durationFlag('Interval at which --pod-manifest-path is checked for changes', 2_000, { min: 100 }),
  certDir: stringFlag(
    'Directory for certificates that the kubelet requests or generates; defaults to "pki" in --root-dir',
    '',
  ),
  tlsCertFile: stringFlag('File with the serving certificate (PEM)', ''),
  tlsPrivateKeyFile: stringFlag('File with the private key of --tls-cert-file (PEM)', ''),
  clientCaFile: stringFlag('CA bundle for verifying client certificates (PEM)', ''),
  address: stringFlag(
    "The IP address to serve the kubelet's API on; on a node with an IPv6 address, 0.0.0.0 means both families",
    '0.0.0.0',
  ),
  port: integerFlag("The port to serve the kubelet's API on", 10_250, { max: 65_535 }),
  healthzPort: integerFlag('The port of the healthz endpoint (plain HTTP); 0 disables it', 10_248, { max: 65_535 }),
  healthzBindAddress: stringFlag('The IP address of the healthz endpoint', '127.0.0.1'),
  streamingConnectionIdleTimeout: durationFlag(
    'Time without traffic after which connections of exec, attach and port-forward are closed',
    4 * 3_600_000,
    { min: 1_000 },
  ),
  enableSystemLogHandler: booleanFlag("Serve the files in /var/log at the path /logs/ of the kubelet's API", true),
  enableSystemLogQuery: booleanFlag("Also serve the logs of the host's services, at /logs/?query=NAME", false),
  clusterDns: listFlag("IP addresses of the cluster's DNS server, for pods with dnsPolicy ClusterFirst", [], {
    flag: 'cluster-dns',
  }),
  clusterDomain: stringFlag('Domain of the cluster; it is added to the DNS search domains of pods', 'cluster.local'),
  clusterCidr: stringFlag(
    "CIDR range of all pods, or one of each family with a comma between them; traffic from pods to other addresses is masqueraded with the node's address",
    '10.244.0.0/16',
  ),
  podCidr: stringFlag(
    "CIDR range for this node's pods, or one of each family; defaults to spec.podCIDRs of the Node object",
    '',
  ),
  podNetworkBackend: stringFlag(
    'How to reach pods on other nodes: "host-gw" (routes; all nodes must be in one network segment), "vxlan" (tunnels on UDP port 8472), "wireguard" (encrypted tunnels on UDP port 51871), "none" (routes are managed by another program) or "cni" (the CNI plugins of an add-on replace the whole built-in network)',
    'none',
    { choices: ['none', 'host-gw', 'vxlan', 'wireguard', 'cni'] },
  ),
  podNetworkRules: stringFlag(
    'Where the built-in pod network keeps its rules for masquerading and host ports: "iptables" or "nftables"',
    'iptables',
    { choices: ['iptables', 'nftables'] },
  ),
  cniConfDir: stringFlag(
    'Directory with the CNI configuration, unless the container runtime reports its own',
    usualConfigurationFolder,
  ),
  cniBinDir: listFlag('Directories with the CNI plugins; a CRI runtime has its own setting', [...usualPluginFolders]),
  networkMtu: integerFlag(
    "MTU of the pods' network interfaces, at least 576 (1280 with IPv6); 0 uses the MTU of the node's interface, less 50 bytes with vxlan (70 with IPv6) or 80 with wireguard",
    0,
    { max: 65_535 },
  ),
  resolvConf: stringFlag(
    'Resolver configuration file on which the DNS configuration of pods is based',
    '/etc/resolv.conf',
  ),
  containerRuntimeEndpoint: stringFlag(
    'Socket of the Docker engine, or of a CRI runtime such as unix:///run/containerd/containerd.sock',
    'unix:///var/run/docker.sock',
  ),
  runtimeRequestTimeout: durationFlag(
    'Timeout of CNI plugins and of requests to the container runtime, except for streams, image pulls and stopping containers',
    120_000,
    {
      min: 1_000,
    },
  ),
  podInfraContainerImage: stringFlag(
    'Image for the pod sandbox with Docker; the kubelet builds the default image itself. A CRI runtime has its own setting',
    defaultPauseImage,
  ),
  imageCredentialProviderConfig: stringFlag(
    'Path to a CredentialProviderConfig, or to a directory of such files, with programs that provide logins for registries',
    '',
  ),
  imageCredentialProviderBinDir: stringFlag('Directory with the programs of --image-credential-provider-config', ''),
  imageGCHighThresholdPercent: integerFlag(
    'The percent of disk usage at which the kubelet starts to remove unused images; it removes only images that it pulled itself',
    85,
    { max: 100, flag: 'image-gc-high-threshold' },
  ),
  imageGCLowThresholdPercent: integerFlag(
    'The percent of disk usage at which the kubelet stops removing unused images',
    80,
    { max: 100, flag: 'image-gc-low-threshold' },
  ),
  imageMinimumGCAge: durationFlag(
    'Minimum age of an unused image before it can be removed to free disk space',
    120_000,
    {
      flag: 'minimum-image-ttl-duration',
    },
  ),
  imageMaximumGCAge: durationFlag(
    'Maximum time for which an image can be unused before it is removed, even if there is enough disk space; 0 disables this',
    0,
    { flag: 'image-maximum-gc-age' },
  ),
  minimumContainerTtlDuration: durationFlag('Minimum age of an exited container before it can be removed', 0),
  maximumDeadContainersPerContainer: integerFlag(
    'Maximum number of exited instances to keep for each container; -1 for no limit',
    1,
    { min: -1 },
  ),
  maximumDeadContainers: integerFlag('Maximum number of exited containers to keep on the node; -1 for no limit', -1, {
    min: -1,
  }),
  podLogsDir: stringFlag(
    'Directory for container logs or symbolic links to them, sorted by pod; the directory "containers" next to it has one link for each container',
    '/var/log/pods',
  ),
  containerLogMaxSize: stringFlag('Maximum size of a container log file before it is rotated, such as 10Mi', '10Mi'),
  containerLogMaxFiles: integerFlag('Maximum number of log files for each container, including rotated files', 5, {
    min: 2,
    max: 1_000,
  }),
  evictionHard: mapFlag(
    'Eviction thresholds below which pods are evicted at once, such as memory.available<1Gi or nodefs.available<10%',
    defaultHardThresholds,
    { separator: '<' },
  ),
  evictionSoft: mapFlag(
    'Eviction thresholds below which pods are evicted after a grace period, such as memory.available<1.5Gi',
    {},
    { separator: '<' },
  ),
  evictionSoftGracePeriod: mapFlag(
    'Grace periods for the thresholds in --eviction-soft, such as memory.available=1m30s',
  ),
  evictionMaxPodGracePeriod: integerFlag(
    'Maximum grace period in seconds for pods that are evicted because of a threshold in --eviction-soft',
    0,
  ),
  evictionMinimumReclaim: mapFlag(
    'Amounts that must be available in addition to the eviction thresholds before evictions stop, such as imagefs.available=2Gi',
  ),
  evictionPressureTransitionPeriod: durationFlag(
    'Time for which a resource must be sufficient before the pressure condition of the node becomes False',
    300_000,
  ),
  shutdownGracePeriod: durationFlag(
    'Maximum time for which a shutdown of the host waits for the pods to stop, including the critical ones; needs systemd; 0 disables this',
    0,
    { max: 86_400_000 },
  ),
  shutdownGracePeriodCriticalPods: durationFlag(
    'The part of --shutdown-grace-period for critical pods, which stop last; 0 uses a third',
    0,
  ),
  systemReserved: mapFlag(
    'Resources that pods cannot use, because they are reserved for the operating system, such as cpu=200m,memory=500Mi,ephemeral-storage=1Gi,pid=1000',
  ),
  kubeReserved: mapFlag(
    'Resources that pods cannot use, because they are reserved for the daemons of the cluster and the container runtime; the format is that of --system-reserved',
  ),
  cgroupRoot: stringFlag(
    'The cgroup in which the cgroup "kubepods" is created, which must be unique if several kubelets run on one machine',
    '/',
  ),
  swapBehavior: stringFlag(
    'Which containers may use swap space, with cgroup v2: none ("NoSwap"), or those of Burstable pods in proportion to their requests ("LimitedSwap"); by default, those without a memory limit',
    '',
    { choices: ['', 'NoSwap', 'LimitedSwap'] },
  ),
  maxContainerRestartPeriod: durationFlag(
    'Maximum delay before a container that keeps exiting is restarted, from 1s to 5m',
    300_000,
    { min: 1_000, max: 300_000 },
  ),
  maxPods: integerFlag('Maximum number of pods on this node', 110, { min: 1, max: 10_000 }),
  podPidsLimit: integerFlag('Maximum number of processes and threads in each pod; -1 for no limit', -1, {
    min: -1,
    flag: 'pod-max-pids',
  }),
  seccompDefault: booleanFlag(
    'Use the seccomp profile RuntimeDefault instead of Unconfined for containers that specify none',
    false,
  ),
  mountNodejs: booleanFlag(
    "Mount the kubelet's Node.js read-only into containers whose image has the label io.wherry.mount-nodejs=true",
    false,
  ),
  allowedUnsafeSysctls: listFlag('Unsafe sysctls or sysctl patterns (ending in *) that pods may set', []),
  nodeLabels: mapFlag('Labels to add when registering the node (key=value)'),
  registerNode: booleanFlag('Register the node with the apiserver', true),
  registerWithTaints: listFlag('Taints to add when registering the node (key=value:effect)'),
  nodeStatusUpdateFrequency: durationFlag(
    'Interval at which the status of the node is checked; changes are reported at once',
    10_000,
    { min: 1_000 },
  ),
  nodeStatusReportFrequency: durationFlag(
    'Interval at which the status of the node is reported if it does not change',
    300_000,
    { min: 1_000 },
  ),
  nodeLeaseDurationSeconds: integerFlag(
    "Duration of the node's Lease in seconds; the kubelet renews the Lease as a heartbeat",
    40,
    { min: 4 },
  ),
  relistPeriod: durationFlag(
    'Interval at which all containers are listed, in case an event of the container runtime was missed',
    30_000,
    { min: 1_000 },
  ),
  ...tracingFlags,
};

export type KubeletContext = DaemonContext<typeof kubeletFlags>;
export type KubeletOptions = KubeletContext['flags'];

/**
 * Checks flags that depend on each other.
 * @throws {Error} with upstream's message for invalid values
 */
export function checkKubeletFlags(options: FlagValues<typeof kubeletFlags>): void {
  if (options.fallbackApiserver && URL.parse(options.fallbackApiserver)?.protocol !== 'https:')
    throw new Error('--fallback-apiserver must be an https URL');
  const { imageGCHighThresholdPercent: high, imageGCLowThresholdPercent: low } = options;
  if (low >= high) {
    const names = 'imageGCLowThresholdPercent (--image-gc-low-threshold)';
    throw new Error(
      `${names} ${low} must be less than imageGCHighThresholdPercent (--image-gc-high-threshold) ${high}`,
    );
  }
  const size = tryParseQuantity(options.containerLogMaxSize);
  const sizeName = 'containerLogMaxSize (--container-log-max-size)';
  if (typeof size === 'string') throw new Error(`${sizeName}: ${size}`);
  if (quantityValue(size) <= 0) throw new Error(`${sizeName} must be positive: ${options.containerLogMaxSize}`);
  if (options.shutdownGracePeriod > 0 && options.shutdownGracePeriodCriticalPods > options.shutdownGracePeriod) {
    throw new Error(
      'shutdownGracePeriodCriticalPods (--shutdown-grace-period-critical-pods) must not be greater than shutdownGracePeriod (--shutdown-grace-period)',
    );
  }
  parseThresholds(options);
  parseCgroupRoot(options.cgroupRoot);
  parseReserved(options, { cpuMilli: cpus().length * 1000, memoryBytes: totalmem() });
}
