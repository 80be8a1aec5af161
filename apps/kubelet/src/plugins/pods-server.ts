import type { Socket } from 'node:net';
import { Pod, type PodStatus } from '@wherry/api';
import { encodeProtobufMessage } from '@wherry/api/protobuf';
import { deepEqual } from '@wherry/apimachinery';
import { GrpcError, GrpcServer } from '@wherry/grpc';
import { podsService } from '@wherry/grpc/kubelet-plugins/pods';

export interface LocalPods {
  readonly workers: readonly {
    readonly pod: Pod;
    readonly reported: PodStatus | undefined;
    readonly removed: boolean;
  }[];
  /** Functions that are called when a pod or its status may have changed. */
  readonly listeners: Set<() => void>;
}

type PodsByUid = ReadonlyMap<string, Pod>;

/** Reports the pods to programs on the node, without the apiserver. Returns the function that takes a connection. */
export function servePods(local: LocalPods, signal: AbortSignal): (socket: Socket) => void {
  const server = new GrpcServer().add(podsService, {
    ListPods: () => ({ pods: [...currentPods(local).values()].map(encode) }),
    GetPod({ podUID }) {
      const pod = currentPods(local).get(podUID);
      if (pod === undefined) throw new GrpcError('NotFound', `pod with UID ${podUID} not found`);
      return { pod: encode(pod) };
    },
    // There is no queue: a slow client misses intermediate states, and then gets the current one.
    async WatchPods(_request, send, gone, drained) {
      let sent: PodsByUid | undefined;
      let change = Promise.withResolvers<void>();
      const wake = (): void => change.resolve();
      local.listeners.add(wake);
      gone.addEventListener('abort', wake);
      try {
        while (!gone.aborted) {
          change = Promise.withResolvers();
          const current = currentPods(local);
          for (const { type, pod } of changesBetween(sent ?? new Map(), current)) send({ type, pod: encode(pod) });
          if (sent === undefined) send({ type: 'INITIAL_SYNC_COMPLETE' });
          sent = current;
          await drained();
          await change.promise;
        }
      } finally {
        local.listeners.delete(wake);
      }
    },
  });
  signal.addEventListener('abort', () => server[Symbol.dispose](), { once: true });
  return (socket) => server.accept(socket.resume());
}

function currentPods({ workers }: LocalPods): PodsByUid {
  const entries = workers
    .filter(({ removed }) => !removed)
    .map(({ pod, reported }) => [pod.metadata.uid ?? '', { ...pod, status: reported ?? pod.status }] as const);
  return new Map(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function* changesBetween(
  old: PodsByUid,
  current: PodsByUid,
): Generator<{ type: 'ADDED' | 'MODIFIED' | 'DELETED'; pod: Pod }> {
  for (const [uid, pod] of old) if (!current.has(uid)) yield { type: 'DELETED', pod };
  for (const [uid, pod] of current) {
    if (!old.has(uid)) yield { type: 'ADDED', pod };
    else if (!deepEqual(old.get(uid), pod)) yield { type: 'MODIFIED', pod };
  }
}

function encode(pod: Pod): Buffer {
  return encodeProtobufMessage(Pod, pod);
}
