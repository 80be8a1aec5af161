import type { Socket } from 'node:net';
import type { Pod } from '@wherry/api';
import { GrpcError, GrpcServer } from '@wherry/grpc';
import { podResourcesService } from '@wherry/grpc/kubelet-plugins/pod-resources';
import type { DeviceManager } from './device-manager.ts';

/** Reports to monitoring agents which container has which device. Returns the function that takes a connection. */
export function servePodResources(
  devices: DeviceManager,
  activePods: () => readonly Pod[],
  signal: AbortSignal,
): (socket: Socket) => void {
  const describe = (pod: Pod) => {
    const sidecars = pod.spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always') ?? [];
    const containers = [...sidecars, ...pod.spec.containers].map((container) => ({
      name: container.name,
      devices: toMessages(devices.idsOf(pod, container)),
    }));
    return { name: pod.metadata.name, namespace: pod.metadata.namespace, containers };
  };
  const server = new GrpcServer().add(podResourcesService, {
    List: () => ({ podResources: activePods().map(describe) }),
    Get({ podName, podNamespace }) {
      const pod = activePods().find(({ metadata }) => metadata.name === podName && metadata.namespace === podNamespace);
      if (pod === undefined) throw new GrpcError('Unknown', `pod ${podName} in namespace ${podNamespace} not found`);
      return { podResources: describe(pod) };
    },
    GetAllocatableResources: () => ({ devices: toMessages(devices.healthyIds()) }),
  });
  signal.addEventListener('abort', () => server[Symbol.dispose](), { once: true });
  return (socket) => server.accept(socket.resume());
}

/** As in upstream, each device has its own entry. */
function toMessages(ids: Readonly<Record<string, readonly string[]>>) {
  return Object.entries(ids).flatMap(([resourceName, all]) => all.map((id) => ({ resourceName, deviceIds: [id] })));
}
