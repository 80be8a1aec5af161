import { VolumeSetupError } from '../disk/volume-error.ts';
import type { CertificateError } from './certificate-error.ts';

/** The content of the clusterTrustBundle and podCertificate sources of one volume. */
export interface VolumeCertificates {
  /** Texts by path. */
  readonly files: ReadonlyMap<string, string>;
  /** The paths of the sources that are not available. */
  readonly missing: readonly string[];
  /** The reason why one of these sources is not available. */
  readonly problem: CertificateError | undefined;
}

/** The volumes of a pod that have such sources, by name. */
export type CertificatesByVolume = ReadonlyMap<string, VolumeCertificates>;

/** Adds the files that the volume already has for the sources that are not available. */
export function withEarlierFiles(
  current: VolumeCertificates,
  earlier: (path: string) => string | undefined,
): VolumeCertificates {
  const files = new Map(current.files);
  for (const path of current.missing) {
    const text = earlier(path);
    if (text !== undefined) files.set(path, text);
  }
  return { ...current, files };
}

/** Returns the message for the event FailedMount, if a problem has lasted long enough. */
export function certificateWarning(volumes: CertificatesByVolume): string | undefined {
  for (const [name, { problem }] of volumes) {
    if (problem?.isEarly === false) return new VolumeSetupError(name, problem).message;
  }
  return undefined;
}
