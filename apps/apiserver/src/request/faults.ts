import type { ObjectMeta } from '@wherry/apimachinery';
import type { RequestInfo } from './request-info.ts';

/** The properties of a request that decide which injected fault it gets. */
export interface FaultRequest {
  readonly user: string;
  readonly userAgent: string;
  readonly info: RequestInfo;
  /** The kind of the requested resource; empty for other paths and for resources that are not served. */
  readonly kind: string;
}

/**
 * Makes requests fail on purpose, to test clients. Daemons have no injector. While `isArmed` is false, the other
 * methods are not called.
 */
export interface FaultInjector {
  readonly isArmed: boolean;
  /**
   * Called for an authorized request before it is processed. May delay the request, or throw the error for the
   * response.
   * @param readMetadata returns the metadata in the body of the request, which has the name of a new object
   */
  beforeRequest(
    request: FaultRequest,
    gone: AbortSignal,
    readMetadata: () => Promise<Partial<ObjectMeta>>,
  ): Promise<AnswerFault | undefined>;
  /** Called when a request has changed an object. */
  wrote?(request: FaultRequest, entry: { readonly revision: number }): void;
  /** Called before an authenticated request is answered, also if it was forbidden. May replace the answer. */
  beforeAnswer?(request: FaultRequest, error: unknown): AnswerFault | undefined;
  /**
   * Called for a list or a watch with `resourceVersion=0`, which accepts a state of any age.
   * @returns the revision of the state that the client receives
   */
  revisionToList?(request: FaultRequest, newest: number): number;
  /** Called for every watch before it sends its first event. */
  watchOpened(request: FaultRequest, watch: OpenWatch): WatchFaults;
}

/**
 * 'reset' breaks the connection instead of processing the request. The others replace the answer to a successful
 * request, with a broken connection or with 504.
 */
export type AnswerFault = 'reset' | 'reset-after' | 'timeout-after';

export interface OpenWatch {
  /** Ends the watch without an error, as after its timeout. */
  end(): void;
  /** Ends the watch with status 410, so that the client must list again. */
  expire(): void;
}

export interface WatchFaults {
  /**
   * Called before each event.
   * @returns a promise that delays this event and all later ones, 'drop' to omit the event, or undefined to send it
   * immediately
   */
  beforeEvent(type: 'ADDED' | 'MODIFIED' | 'DELETED', key: string): Promise<void> | 'drop' | undefined;
  closed(): void;
}
