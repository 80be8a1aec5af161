import { connectCri, type Cri, GrpcError } from '@wherry/grpc/cri';
import type { RuntimeOptions } from '../container-config.ts';
import { RuntimeError, RuntimeUnavailableError } from '../runtime-error.ts';

/** Connects to a runtime, and reports all calls to the metrics. */
export function connectObserved({ endpoint, timeoutMs, observe }: RuntimeOptions): Cri {
  return connectCri(endpoint, timeoutMs, (method, seconds, error) => {
    // The kubelet inspects containers that have just been removed.
    const hasFailed = error !== undefined && error.status !== 'NotFound' && error.status !== 'Unimplemented';
    observe(operationOf(method), seconds, hasFailed);
  });
}

/** Waits for calls to the runtime, and converts their error to one of the interface ContainerRuntime. */
export function converted<T>(calls: Promise<T>): Promise<T> {
  return calls.catch((error: unknown) => {
    if (!(error instanceof GrpcError)) throw error;
    // containerd accepts calls while it still loads its containers.
    if (error.status === 'Unavailable' || error.detail === 'server is not initialized yet')
      throw new RuntimeUnavailableError(error.message, { cause: error });
    const isUnknown = error.status === 'DeadlineExceeded' || error.status === 'Canceled';
    throw isUnknown ? error : new RuntimeError(error.message, { cause: error });
  });
}

/** Returns upstream's name of an operation, such as run_podsandbox for RunPodSandbox. */
function operationOf(method: string): string {
  return method
    .replace('PodSandbox', 'Podsandbox')
    .replaceAll(/\B[A-Z]/g, '_$&')
    .toLowerCase();
}
