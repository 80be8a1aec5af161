export type { Components } from './cluster/components.ts';
export type { ClusterOptions, ControllerOptions, NodeOptions } from './cluster/options.ts';
export type { KubeSchedulerConfiguration, PluginContext, SchedulerPlugin } from '@wherry/scheduler';
export { startCluster, type Cluster } from './cluster/start-cluster.ts';
export type { InjectedFault } from './faults/active-fault.ts';
export {
  conflict,
  connectionReset,
  endedWatch,
  expiredWatch,
  lateEvents,
  lostEvents,
  oldList,
  serverError,
  slow,
  timeoutAfterWrite,
  tooManyRequests,
  unavailable,
  type Fault,
  type FaultVerb,
} from './faults/fault.ts';
export type { Faults, RandomFaults } from './faults/faults.ts';
export type { FaultTarget } from './faults/target.ts';
export type { KubeconfigUser } from './cluster/kubeconfig.ts';
export type { SimulatedImage } from './images/simulated-image.ts';
export { apply, type ApplyOptions } from './kit/apply.ts';
export type { ManifestSource } from './kit/read-manifests.ts';
export type { WebhookServer } from './kit/redirect-webhooks.ts';
export { waitFor, type WaitCondition, type WaitOptions } from './kit/wait-for.ts';
export {
  behaviourAnnotation,
  type BehaviourOf,
  type ContainerBehaviour,
  type PodBehaviour,
} from './runtime/behaviour.ts';
export type { NodeShape } from './nodes/node-object.ts';
export type { SimulatedNodes } from './nodes/simulated-nodes.ts';
export type { ClusterClock } from './time/cluster-clock.ts';
export type { Duration } from './time/duration.ts';
