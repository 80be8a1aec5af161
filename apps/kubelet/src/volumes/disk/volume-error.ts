/** Thrown if a volume cannot be set up yet. The message is upstream's. */
export class VolumeError extends Error {}

/** Thrown if a volume could not be set up. The message is upstream's. */
export class VolumeSetupError extends Error {
  constructor(volume: string, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    super(`MountVolume.SetUp failed for volume "${volume}" : ${reason}`, { cause });
  }
}

/** Thrown while a volume is set up in the background. Its plugin reports failures, and wakes the pod when it is ready. */
export class VolumePendingError extends Error {
  /** Reports whether the volume has become ready since this error was thrown. */
  readonly isReady: () => boolean;

  constructor(isReady: () => boolean) {
    super('the volume is not ready yet');
    this.isReady = isReady;
  }
}

export function noPluginMessage(type: string): string {
  return `no volume plugin matched: type ${type} is not supported`;
}

export function noBlockModeMessage(type: string): string {
  return `a volume of type ${type} cannot have volumeMode Block`;
}
