import { VolumeError } from '../disk/volume-error.ts';

/** Thrown if a certificate or a trust bundle is not available. The pod is notified when that changes. */
export class CertificateError extends VolumeError {
  /** Whether the first answer is still expected, so that a warning would be too early. */
  readonly isEarly: boolean;

  constructor(message: string, { isEarly = false } = {}) {
    super(message);
    this.isEarly = isEarly;
  }
}
