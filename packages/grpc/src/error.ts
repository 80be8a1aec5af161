/** Go's names of gRPC's status codes, by number. */
const codeNames = [
  'OK',
  'Canceled',
  'Unknown',
  'InvalidArgument',
  'DeadlineExceeded',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'ResourceExhausted',
  'FailedPrecondition',
  'Aborted',
  'OutOfRange',
  'Unimplemented',
  'Internal',
  'Unavailable',
  'DataLoss',
  'Unauthenticated',
] as const;

export type GrpcStatus = (typeof codeNames)[number];

/** A call that has failed. The message has the format of Go's library, which users know from upstream's events. */
export class GrpcError extends Error {
  readonly status: GrpcStatus;
  /** The message without the status. */
  readonly detail: string;

  constructor(status: GrpcStatus, detail: string) {
    super(`rpc error: code = ${status} desc = ${detail}`);
    this.status = status;
    this.detail = detail;
  }

  /** Converts an error of grpc-js. */
  static from({ code, details }: { readonly code: number; readonly details: string }): GrpcError {
    return new GrpcError(codeNames[code] ?? 'Unknown', details.replace(/\.? Resolution note: *$/, ''));
  }
}

/** Converts an error to the form in which grpc-js sends it. */
export function toServiceError(error: unknown): { code: number; details: string } {
  if (error instanceof GrpcError) return { code: codeNames.indexOf(error.status), details: error.detail };
  return { code: codeNames.indexOf('Internal'), details: error instanceof Error ? error.message : String(error) };
}

/** Handles the rejection of a call. Returns undefined if its object does not exist. */
export function ignoreNotFound(error: unknown): undefined {
  if (!(error instanceof GrpcError && error.status === 'NotFound')) throw error;
}
