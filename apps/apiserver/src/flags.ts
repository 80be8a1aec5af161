import { booleanFlag, durationFlag, integerFlag, listFlag, stringFlag, tracingFlags } from '@wherry/daemon';
import { authenticationFlags } from './access/authentication/flags.ts';
import { externalAccessFlags } from './access/external/flags.ts';
import { auditFlags } from './audit/flags.ts';
import { defaults } from './options.ts';
import { storeFlags } from './storage/flags.ts';

/** The flags of the apiserver. Flags that kube-apiserver has too have the same names. */
export const apiserverFlags = {
  bindAddress: stringFlag(
    'The IP address to listen on for HTTPS; "::" for all IPv4 and IPv6 addresses',
    defaults.bindAddress,
  ),
  securePort: integerFlag('The port to serve HTTPS on; 0 chooses a free port', defaults.securePort, { max: 65_535 }),
  permitPortSharing: booleanFlag(
    'Allow several apiservers on this host to bind to the same port (SO_REUSEPORT)',
    false,
  ),
  advertiseAddress: stringFlag(
    'The IP address at which other members of the cluster reach this apiserver; detected if not set',
  ),
  announcedAddress: stringFlag(
    'The virtual IP of the API that kube-proxy announces; a shutdown waits up to 5s until it has left this host',
  ),
  tlsCertFile: stringFlag('File with the serving certificate (PEM)', ''),
  tlsPrivateKeyFile: stringFlag('File with the private key of --tls-cert-file (PEM)', ''),
  clientCaFile: stringFlag('CA bundle for verifying client certificates (PEM)', ''),
  ...authenticationFlags,
  authorizationMode: listFlag(
    'Ordered list of authorizers: Node, RBAC, Webhook, AlwaysAllow or AlwaysDeny',
    defaults.authorizationMode,
  ),
  ...externalAccessFlags,
  enableAdmissionPlugins: listFlag(
    'Admission plugins to enable in addition to the default ones',
    defaults.enableAdmissionPlugins,
  ),
  disableAdmissionPlugins: listFlag(
    'Admission plugins to disable, including default ones',
    defaults.disableAdmissionPlugins,
  ),
  admissionControlConfigFile: stringFlag(
    'File with an AdmissionConfiguration: directories with manifests of admission webhooks and policies',
  ),
  proxyClientCertFile: stringFlag('Client certificate for requests to aggregated API servers (PEM)'),
  proxyClientKeyFile: stringFlag('Private key of --proxy-client-cert-file (PEM)'),
  kubeletClientCertificate: stringFlag('Client certificate for requests to kubelets (PEM)'),
  kubeletClientKey: stringFlag('Private key of --kubelet-client-certificate (PEM)'),
  kubeletCertificateAuthority: stringFlag('CA bundle for verifying the serving certificates of kubelets (PEM)'),
  serviceClusterIpRange: stringFlag(
    'CIDR range from which Services get their cluster IPs; for dual stack, one of each IP family, separated by a comma',
    defaults.serviceClusterIpRange,
    {
      flag: 'service-cluster-ip-range',
    },
  ),
  serviceNodePortRange: stringFlag('Port range for Services of type NodePort', defaults.serviceNodePortRange),
  ...storeFlags,
  ...auditFlags,
  ...tracingFlags,
  encryptionProviderConfig: stringFlag(
    'File with an EncryptionConfiguration: the resources to encrypt at rest, and the keys for them',
  ),
  encryptionProviderConfigAutomaticReload: booleanFlag(
    'Reload the file of --encryption-provider-config when it changes',
    false,
  ),
  checkStoredValues: booleanFlag(
    'With --check-flags, also decrypt the values on standard input: a JSON object with storage keys and values in base64',
    false,
  ),
  maxRequestsInflight: integerFlag(
    'Maximum number of read-only requests served at the same time; 0 for no limit',
    defaults.maxRequestsInFlight,
  ),
  enablePriorityAndFairness: booleanFlag(
    'Queue and limit requests according to FlowSchemas and PriorityLevelConfigurations',
    true,
  ),
  maxMutatingRequestsInflight: integerFlag(
    'Maximum number of mutating requests served at the same time; 0 for no limit',
    defaults.maxMutatingRequestsInFlight,
  ),
  requestTimeout: durationFlag('Time after which a request is aborted; watches are exempt', 60_000),
  minRequestTimeout: integerFlag(
    'Minimum number of seconds that a watch without a timeout stays open; the maximum is twice as long',
    defaults.minRequestTimeoutSeconds,
    { min: 1, max: 86_400 },
  ),
  eventTtl: durationFlag('Time to keep Events', defaults.eventTtlSeconds * 1_000),
  etcdCompactionInterval: durationFlag(
    'Interval between compactions, which delete old revisions from the store; 0 disables compaction',
    defaults.compactionIntervalMs,
  ),
  etcdCompactionRetention: durationFlag(
    'Time to keep old revisions, for "wherry get --at" and "wherry diff --at"; compaction keeps at least one interval',
    defaults.compactionRetentionMs,
  ),
  etcdCompactionRetentionBytes: integerFlag(
    'Maximum size of old revisions, in bytes; above it, compaction deletes the oldest before --etcd-compaction-retention ends',
    defaults.compactionRetentionBytes,
  ),
};
