import type { ClusterRole, ClusterRoleBinding, NetworkPolicy, Pod, Role, RoleBinding, Secret } from '@wherry/api';
import type { DaemonName } from '../../config/extra-args.ts';

/** Facts about a host and its cluster that the controls of the CIS Kubernetes Benchmark check. */
export interface CisFacts {
  /** Daemons that run on this host. With several control planes, there are several apiservers. */
  readonly daemons: readonly DaemonFacts[];
  readonly hostname: string;
  readonly files: FileGroups;
  /** The configuration that the kubelet reports at /configz; undefined if this host may not read it. */
  readonly kubelet: Readonly<Record<string, unknown>> | undefined;
  /** Whether the store has a certificate authority of its own. */
  readonly storeHasOwnCa: boolean;
  /** The audit policy and the encryption configuration that the apiserver uses. */
  readonly auditPolicy: AuditPolicy | undefined;
  readonly encryption: EncryptionConfiguration | undefined;
  /** The files of --authentication-config and --authorization-config. */
  readonly authentication?: { readonly jwt?: readonly unknown[] } | undefined;
  readonly authorization?: { readonly authorizers?: readonly { readonly type?: string }[] } | undefined;
  /** Objects of the cluster; undefined on workers, which may not read them. */
  readonly objects: ClusterObjects | undefined;
}

export interface DaemonFacts {
  readonly name: DaemonName;
  /**
   * Flags on the daemon's command line and in the file of its flag --config. Values of repeated flags are joined by
   * commas.
   */
  readonly flags: ReadonlyMap<string, string>;
}

export interface FileFacts {
  readonly path: string;
  /** Permission bits. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** Existing files by purpose. */
export interface FileGroups {
  /** Files that define how each daemon is started: records of `wherry` and systemd units. */
  readonly definitions: ReadonlyMap<DaemonName, readonly FileFacts[]>;
  readonly storeData: readonly FileFacts[];
  /** Kubeconfigs by the name of their user: admin, scheduler, ... */
  readonly kubeconfigs: Readonly<Record<string, readonly FileFacts[]>>;
  /** All files and folders below `pki`. */
  readonly pki: readonly FileFacts[];
  readonly clientCa: readonly FileFacts[];
  /** File of the kubelet's flag --config. */
  readonly kubeletConfig: readonly FileFacts[];
}

export interface ClusterObjects {
  readonly clusterRoles: readonly ClusterRole[];
  readonly roles: readonly Role[];
  readonly clusterRoleBindings: readonly ClusterRoleBinding[];
  readonly roleBindings: readonly RoleBinding[];
  readonly pods: readonly Pod[];
  readonly networkPolicies: readonly NetworkPolicy[];
  /** Service account tokens that do not expire. */
  readonly tokenSecrets: readonly Secret[];
}

export interface AuditPolicy {
  readonly rules?: readonly AuditRule[];
}

export interface AuditRule {
  readonly level: string;
  readonly users?: readonly string[];
  readonly userGroups?: readonly string[];
  readonly verbs?: readonly string[];
  readonly namespaces?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
  readonly resources?: readonly {
    readonly group?: string;
    readonly resources?: readonly string[];
    readonly resourceNames?: readonly string[];
  }[];
}

export interface EncryptionConfiguration {
  readonly resources?: readonly {
    readonly resources?: readonly string[];
    readonly providers?: readonly Readonly<Record<string, unknown>>[];
  }[];
}
