/** Thrown if a volume cannot be set up yet. The message is upstream's. */
export class VolumeError extends Error {}
