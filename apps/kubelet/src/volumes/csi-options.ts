import type { EventRecorder, RestClient } from '@wherry/client';
import type { Logger } from '../logger.ts';
import type { AdmissionRejection } from '../pod/admission/admission-rejection.ts';

export interface CsiOptions {
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly log: Logger;
  readonly nodeName: string;
  readonly rootDir: string;
  /** The path under which drivers see the root directory. */
  readonly publicRootDir: string;
  /** Called when a volume for which a pod waits is ready. */
  readonly ready: (podUid: string) => void;
  /** Called when a pod cannot get its volume on this node. */
  readonly reject: (podUid: string, rejection: AdmissionRejection) => void;
  /** Time for which a pod waits if the node has reached its limit of attached volumes. */
  readonly attachWaitMs?: number;
  readonly observeCall: (driver: string, method: string, status: string, seconds: number) => void;
}
