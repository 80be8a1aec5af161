import type { KubeObject } from '@wherry/apimachinery';
import type { RequestListener } from 'node:http';
import type { StoreIdentity } from '@wherry/apimachinery';
import type { Health, Logger } from '@wherry/daemon';
import type { Storage } from '@wherry/store';
import type { Registry as MetricsRegistry } from 'prom-client';
import type { AuthenticationOptions } from './access/authentication/authenticator.ts';
import type { ExternalAccessOptions } from './access/external/flags.ts';
import type { AdmissionConfigOptions } from './admission/manifests/open-manifests.ts';
import type { Auditor } from './audit/auditor.ts';
import type { FaultInjector, FaultRequest } from './request/faults.ts';
import type { CapacityOptions } from './storage/capacity/capacity.ts';
import type { OpenBackend } from './streaming/connector.ts';

/** Options of an apiserver. Certificates and keys are PEM texts. */
export interface ApiserverOptions {
  storage: Storage;
  /** The limits of the store's size, and its member in this process. Without them, only the store's quota applies. */
  capacity?: CapacityOptions | undefined;
  /**
   * Registers a listener for the availability of the store. It is called with false when the store has had no leader
   * for several seconds, and with true when the store has a leader again.
   */
  storeReachable?: ((listener: (reachable: boolean) => void) => void) | undefined;
  /** Returns whether the leader of the embedded store is in this process. Undefined with an external etcd. */
  isStoreLeader?: (() => boolean) | undefined;
  /** Describes the embedded store to clients. Undefined with an external etcd. */
  storeIdentity?: (() => StoreIdentity) | undefined;
  bindAddress: string;
  /** 0 chooses a free port. */
  securePort: number;
  /** Whether other apiservers on this host can listen on the same port. The kernel distributes the connections. */
  permitPortSharing?: boolean | undefined;
  /** The IP address at which clients reach this apiserver. It becomes an endpoint of the Service default/kubernetes. */
  advertiseAddress: string;
  /** Replaces the port, for clients in this process. The apiserver then needs no certificates. */
  listen?: ((handler: RequestListener) => { port: number; close(): Promise<void> }) | undefined;
  /** Starts a request to a kubelet or an aggregated API server in this process. Returns undefined for other servers. */
  openBackend?: OpenBackend | undefined;
  tlsCert?: string;
  tlsKey?: string;
  clientCa?: string | undefined;
  authentication?: Partial<AuthenticationOptions> | undefined;
  /** Authorizers in their order: Node, RBAC, Webhook, AlwaysAllow or AlwaysDeny. */
  authorizationMode: readonly string[];
  /** Webhooks and configuration files for authentication and authorization. */
  externalAccess?: ExternalAccessOptions | undefined;
  /** Names of admission plugins to enable in addition to the default ones. */
  enableAdmissionPlugins: readonly string[];
  /** Names of admission plugins to disable. */
  disableAdmissionPlugins: readonly string[];
  /** An AdmissionConfiguration, for webhooks and policies from files. */
  admissionConfig?: AdmissionConfigOptions | undefined;
  /** Client certificate and CA for requests to kubelets. */
  kubelet?: { cert: string; key: string; ca?: string | undefined } | undefined;
  /** Client certificate for requests to aggregated API servers. */
  proxyClient?: { cert: string; key: string } | undefined;
  /** Whether kubelets and aggregated API servers may have loopback addresses; only for tests. */
  allowLoopbackNodes: boolean;
  /** Whether all nodes are simulated, without kubelets. Requests that need a kubelet are then rejected. */
  withoutKubelets?: boolean | undefined;
  /**
   * Whether an IP address exists only in a simulation, so that the apiserver must not connect to it. `list` returns all
   * objects of a resource (`group/version/plural`).
   */
  isSimulatedAddress?: ((address: string, list: (resource: string) => readonly object[]) => boolean) | undefined;
  /** Port on 127.0.0.1 of the server that has the logs of all simulated nodes. */
  simulatedLogsPort?: number | undefined;
  /** Sends the proxies' requests to simulated addresses. The server at `simulatedLogsPort` must then serve streams too. */
  openSimulated?: ApiserverOptions['openBackend'];
  /** Whether a request for a custom resource waits until its new definition is established, instead of failing. */
  waitForNewDefinitions?: boolean | undefined;
  /** Whether an apply fails as in upstream if the API version of a field manager was removed or lacks a field. */
  rejectsOutdatedManagers?: boolean | undefined;
  /** One range, or one of each family with a comma between them. The first has the primary family. */
  serviceClusterIpRange: string;
  serviceNodePortRange: string;
  maxRequestsInFlight: number;
  maxMutatingRequestsInFlight: number;
  /**
   * Whether FlowSchemas and PriorityLevelConfigurations limit and queue requests. Otherwise, only `maxRequestsInFlight`
   * and `maxMutatingRequestsInFlight` limit them.
   */
  enablePriorityAndFairness: boolean;
  requestTimeoutMs: number;
  /** The minimum duration of a watch that has no timeout of its own. The maximum is twice as long. */
  minRequestTimeoutSeconds?: number | undefined;
  eventTtlSeconds: number;
  /**
   * Interval between compactions, which delete old revisions from the store; 0 disables them. It is also the lifetime
   * of continue tokens, and the age of the history that every user may read.
   */
  compactionIntervalMs: number;
  /**
   * Time for which old revisions are kept. If it is shorter than the interval between compactions, they are kept for
   * one interval.
   */
  compactionRetentionMs: number;
  /**
   * Maximum total size of the replaced and deleted objects in old revisions, in bytes. Above it, the oldest revisions
   * are deleted early.
   */
  compactionRetentionBytes: number;
  shutdownGraceMs: number;
  /** The clock for timestamps and tokens, in milliseconds since the epoch; default: the system's clock. For tests. */
  now?: (() => number) | undefined;
  /** Returns a warning for an authorized request. Simulated clusters use it to explain the objects that they lack. */
  warningFor?: ((info: FaultRequest['info'], accept: string) => string | undefined) | undefined;
  /** Returns warnings for an object that is created or updated. `resource` has the form `group/plural`. */
  warningsForObject?: ((resource: string, object: KubeObject) => readonly string[]) | undefined;
  /** Injects faults, for tests of clients. */
  faults?: FaultInjector | undefined;
  /** Writes the audit log; undefined if there is none. The caller closes it after the apiserver. */
  auditor?: Auditor | undefined;
  log: Logger;
  health: Health;
  metrics: MetricsRegistry;
}

export const defaults = {
  bindAddress: '0.0.0.0',
  securePort: 6443,
  authorizationMode: ['Node', 'RBAC'],
  enableAdmissionPlugins: [],
  disableAdmissionPlugins: [],
  allowLoopbackNodes: false,
  serviceClusterIpRange: '10.96.0.0/16',
  serviceNodePortRange: '30000-32767',
  maxRequestsInFlight: 400,
  maxMutatingRequestsInFlight: 200,
  enablePriorityAndFairness: true,
  requestTimeoutMs: 60_000,
  minRequestTimeoutSeconds: 1_800,
  eventTtlSeconds: 3_600,
  compactionIntervalMs: 300_000,
  compactionRetentionMs: 3_600_000,
  compactionRetentionBytes: 64 * 1024 * 1024,
  shutdownGraceMs: 5_000,
  /** Interval of checks for a changed encryption configuration. */
  encryptionReloadMs: 10_000,
};

/** Completes the authentication options with upstream's defaults. */
export function completeAuthenticationOptions({
  clientCa,
  authentication = {},
}: ApiserverOptions): AuthenticationOptions {
  return {
    anonymous: true,
    requestHeader: undefined,
    tokenFile: undefined,
    bootstrapTokens: false,
    serviceAccounts: undefined,
    oidc: undefined,
    audiences: authentication.serviceAccounts?.issuers ?? [],
    ...authentication,
    clientCa,
  };
}

/** Returns the CA certificates that the server names in the TLS handshake when it requests a client certificate. */
export function acceptedClientCas({ clientCa, authentication }: ApiserverOptions): string[] {
  return [clientCa, authentication?.requestHeader?.clientCa].filter((ca) => ca !== undefined);
}
