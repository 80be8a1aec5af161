/** The parts of a kubelet's work that a simulated node does. */
export interface NodePreset {
  /** Whether the node rejects pods that it cannot run, and images with an invalid name or a forbidden pull. */
  readonly checksPods: boolean;
  /** Whether the probes in a pod's spec have an effect. */
  readonly runsProbes: boolean;
  /** Whether the log and the exit of a container are derived from the text of its command. */
  readonly readsCommands: boolean;
  /** Whether a pod with the restart policy Never or OnFailure ends by default, even if it belongs to no Job. */
  readonly endsBarePods: boolean;
  /** Whether the containers of a pod that has passed its deadline get their grace period. */
  readonly stopsGracefully: boolean;
  /** Whether the statuses of containers are sorted by name. Otherwise they have the order of the spec. */
  readonly sortsStatuses: boolean;
  /** Whether the node writes other events than warnings. */
  readonly writesNormalEvents: boolean;
}

const realistic: NodePreset = {
  checksPods: true,
  runsProbes: true,
  readsCommands: true,
  endsBarePods: true,
  stopsGracefully: true,
  sortsStatuses: true,
  writesNormalEvents: true,
};

/** The presets, by the option of startCluster() that selects them. Tests of users depend on each value. */
export const presets: Readonly<Record<'plain' | 'realistic' | 'programs', NodePreset>> = {
  plain: {
    checksPods: false,
    runsProbes: false,
    readsCommands: false,
    endsBarePods: false,
    stopsGracefully: false,
    sortsStatuses: false,
    writesNormalEvents: false,
  },
  realistic,
  programs: { ...realistic, readsCommands: false },
};
