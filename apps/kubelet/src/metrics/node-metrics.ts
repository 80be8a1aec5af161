import { Gauge, type Registry } from '@wherry/daemon/metrics';
import { runningContainers } from '../pod/state/pod-properties.ts';
import type { ContainerCache } from '../runtime/container-cache.ts';

/**
 * Registers metrics about running pods and containers, with the same names as in upstream. The values are computed for
 * each scrape.
 */
export function registerRunningPodMetrics(registry: Registry, containerCache: ContainerCache, nodeName: string): void {
  const observed = () => containerCache.podUids().map((uid) => containerCache.pod(uid));
  new Gauge({
    name: 'kubelet_running_pods',
    help: 'Number of pods that have a running pod sandbox',
    registers: [registry],
    collect() {
      this.set(observed().filter(({ sandboxes }) => sandboxes[0]?.running === true).length);
    },
  });
  new Gauge({
    name: 'kubelet_running_containers',
    help: 'Number of containers currently running',
    labelNames: ['container_state'],
    registers: [registry],
    collect() {
      const all = observed();
      const running = all.reduce((sum, pod) => sum + runningContainers(pod).length, 0);
      const exited = all.reduce((sum, pod) => sum + pod.containers.filter(({ state }) => state === 'exited').length, 0);
      this.set({ container_state: 'running' }, running);
      this.set({ container_state: 'exited' }, exited);
    },
  });
  new Gauge({
    name: 'kubelet_node_name',
    help: "The node's name. The count is always 1.",
    labelNames: ['node'],
    registers: [registry],
  }).set({ node: nodeName }, 1);
}
