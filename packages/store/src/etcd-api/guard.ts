import { waitForAbort } from '@wherry/basics';
import { etcdErrors } from './errors.ts';
import type { GrpcCall, GrpcStream } from './grpc/index.ts';
import type { ApiContext } from './api-context.ts';

/**
 * Throws RpcError if this member cannot serve the call now. Learners serve only calls with `allowLearners`. If the
 * client requires a leader (metadata `hasleader`), there must be one.
 */
export type Guard = (call: GrpcCall, allowLearners?: boolean) => void;

export function createGuard({ store }: ApiContext): Guard {
  return (call, allowLearners = false) => {
    const { isLearner, leader } = store.status();
    if (isLearner && !allowLearners) throw etcdErrors.notForLearners;
    if (leader === 0 && requiresLeader(call)) throw etcdErrors.noLeader;
  };
}

function requiresLeader({ metadata }: GrpcCall): boolean {
  return metadata['hasleader'] === 'true';
}

/** Rejects if the client requires a leader and there has been none for `noLeaderMs`. Resolves when the call is over. */
export async function untilLeaderLost(context: ApiContext, stream: GrpcStream<unknown, unknown>): Promise<void> {
  if (!requiresLeader(stream)) return waitForAbort(stream.signal);
  const { noLeaderMs } = context.limits;
  const checks = 3;
  let missed = 0;
  await new Promise<void>((resolve, reject) => {
    const timer = setInterval(() => {
      missed = context.store.status().leader === 0 ? missed + 1 : 0;
      if (missed < checks) return;
      clearInterval(timer);
      reject(etcdErrors.noLeader);
    }, noLeaderMs / checks);
    const stop = (): void => {
      clearInterval(timer);
      resolve();
    };
    if (stream.signal.aborted) stop();
    else stream.signal.addEventListener('abort', stop, { once: true });
  });
}
