import type { ObjectRef } from '@wherry/diagnosis';

/** The output of `wherry rehearse migration -o json`. */
export interface MigrationReport extends MigrationCheck {
  /** `unknown` means that no problem was found, but the report has gaps. */
  readonly verdict: 'ready' | 'needs-changes' | 'unknown';
  /** Creates a cluster with the values of `network`. A finding names each value that `init` would refuse. */
  readonly initCommand: string;
}

/** The part of the report that the copy's process writes. */
export interface MigrationCheck {
  readonly version: 1;
  readonly source: { readonly version: string; readonly checkedObjects: number };
  readonly findings: readonly MigrationFinding[];
  readonly replaced: readonly ReplacedComponent[];
  readonly volumes: readonly MigratedVolume[];
  readonly network: Network;
  /** The parts of this cluster that could not be read or checked. */
  readonly gaps: readonly string[];
  readonly assumptions: readonly string[];
}

export interface MigrationFinding {
  /** A problem would not work in the cluster of `initCommand`. A note does not change the exit code. */
  readonly level: 'problem' | 'note';
  readonly reason:
    | 'Refused'
    | 'UnsupportedField'
    | 'Warning'
    | 'UnservedApi'
    | 'FixedAddress'
    | 'Network'
    | 'RuntimeClass'
    | 'HelmChart'
    | 'HelmChartConfig'
    | 'ManifestsFolder'
    | 'StaticPod'
    | 'StorageClass'
    | 'CustomDns'
    | 'HostPath'
    | 'ControlPlaneTaint'
    | 'NodeLabel'
    | 'NodeName'
    | 'NodeTaint'
    | 'Platform'
    | 'Software'
    | 'Setting';
  /** Missing for a finding about the whole cluster. */
  readonly object?: ObjectRef | undefined;
  readonly cause: string;
  readonly change: string;
  /** Commands for the new cluster, quoted for a shell. */
  readonly commands?: readonly string[] | undefined;
  /** Set if the change belongs in the source of a manager, such as `the Helm release shop`. */
  readonly managedBy?: string | undefined;
  /** The place of that source, such as `the values or the chart of the release`. */
  readonly changeIn?: string | undefined;
}

/** A part of the old distribution, whose objects stay behind. */
export interface ReplacedComponent {
  readonly name: string;
  readonly by: string;
  /** Set for an add-on that is off by default. */
  readonly command?: string | undefined;
}

export interface MigratedVolume {
  /** A PersistentVolume, a workload with a hostPath volume, or a claim whose volume could not be read. */
  readonly object: ObjectRef;
  readonly claim?: ObjectRef | undefined;
  /** The field of the volume's source, such as `local` or `csi`, or else `unknown`. */
  readonly type: string;
  readonly size?: string | undefined;
  readonly node?: string | undefined;
  /** A path on the node, SERVER:PATH for NFS, or DRIVER:HANDLE for CSI. */
  readonly path?: string | undefined;
  readonly advice: string;
  readonly importCommand?: string | undefined;
}

export type Network = Readonly<Record<'podRanges' | 'serviceRanges' | 'dnsDomain', NetworkValue>>;

export interface NetworkValue {
  /** Two ranges have a comma between them. */
  readonly value: string;
  /** Completes "from". */
  readonly origin: string;
  readonly isGuess: boolean;
}
