/** The parts of a real node's behaviour that the simulation has. */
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
  /** Whether the images marked `lifelike` exist, and the pull of a misspelt or absent image fails. */
  readonly hasFullCatalog: boolean;
  /** Whether a server that is not simulated keeps running, with a stand-in on its declared ports. */
  readonly hasStandIns: boolean;
  /** Whether a container has the folders of its image and the kernel's files, and reports files that it may lack. */
  readonly hasSystemFiles: boolean;
  /** Whether the shell has its extra commands, such as `tar`. */
  readonly hasShellExtras: boolean;
  /** Whether fields such as capabilities, `fsGroup` and storage limits apply, and an event names those that do not. */
  readonly appliesPodFields: boolean;
  /** Whether a PersistentVolume with a hostPath and no node affinity has separate files on each node. */
  readonly separatesHostPaths: boolean;
  /** Whether users get a warning when they look for components that the simulation lacks, such as the pods of DNS. */
  readonly explainsMissingComponents: boolean;
  /** Whether a pod waits for devices and volumes that no node of Wherry can provide, and external volumes get an event. */
  readonly checksDrivers: boolean;
}

type PresetOption = 'realistic' | 'programs' | 'lifelike';

const plain: NodePreset = {
  checksPods: false,
  runsProbes: false,
  readsCommands: false,
  endsBarePods: false,
  stopsGracefully: false,
  sortsStatuses: false,
  writesNormalEvents: false,
  hasFullCatalog: false,
  hasStandIns: false,
  hasSystemFiles: false,
  hasShellExtras: false,
  appliesPodFields: false,
  separatesHostPaths: false,
  explainsMissingComponents: false,
  checksDrivers: false,
};

const realistic: NodePreset = {
  ...plain,
  checksPods: true,
  runsProbes: true,
  readsCommands: true,
  endsBarePods: true,
  stopsGracefully: true,
  sortsStatuses: true,
  writesNormalEvents: true,
};

const programs: NodePreset = { ...realistic, readsCommands: false };

const lifelike: NodePreset = {
  ...programs,
  hasFullCatalog: true,
  hasStandIns: true,
  hasSystemFiles: true,
  hasShellExtras: true,
  appliesPodFields: true,
  separatesHostPaths: true,
  explainsMissingComponents: true,
};

/** The preset of plain `wherry play` and the playground. No option of startCluster() selects it. */
export const interactivePreset: NodePreset = { ...lifelike, checksDrivers: true };

/** The presets, by the option of startCluster() that selects them. Tests of users depend on each value. */
export const presets: Readonly<Record<'plain' | PresetOption, NodePreset>> = { plain, realistic, programs, lifelike };

/** Returns the preset that the options select. `lifelike` includes `programs`, which includes `realistic`. */
export function presetOf(options: Partial<Record<PresetOption, unknown>>): NodePreset {
  if (options.lifelike) return lifelike;
  if (options.programs) return programs;
  return options.realistic ? realistic : plain;
}
