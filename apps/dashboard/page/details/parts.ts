import type { FunctionComponent } from 'preact';
import type { ObjectRef } from '../client/resource.ts';

/** A tab of an object's details. Its module is loaded when the tab is first opened. */
export interface Part {
  readonly id: string;
  readonly title: string;
  /** Whether objects of the kind have the tab. */
  readonly isFor: (ref: ObjectRef) => boolean;
  readonly load: () => Promise<FunctionComponent<ObjectRef>>;
}

const isPod = ({ group, plural }: ObjectRef): boolean => group === '' && plural === 'pods';
const workloads = new Set([
  '/replicationcontrollers',
  'apps/daemonsets',
  'apps/deployments',
  'apps/replicasets',
  'apps/statefulsets',
  'batch/cronjobs',
  'batch/jobs',
]);
const isWorkload = ({ group, plural }: ObjectRef): boolean => workloads.has(`${group}/${plural}`);
const isMeasured = (ref: ObjectRef): boolean => isPod(ref) || (ref.group === '' && ref.plural === 'nodes');

/** All tabs besides the summary, in their order. */
export const parts: readonly Part[] = [
  { id: 'logs', title: 'Logs', isFor: isPod, load: async () => (await import('../logs/index.ts')).LogView },
  { id: 'logs', title: 'Logs', isFor: isWorkload, load: async () => (await import('../logs/index.ts')).WorkloadLogs },
  { id: 'shell', title: 'Shell', isFor: isPod, load: async () => (await import('../terminal/index.ts')).Shell },
  { id: 'usage', title: 'Usage', isFor: isMeasured, load: async () => (await import('../graphs/index.ts')).Usage },
  { id: 'yaml', title: 'YAML', isFor: () => true, load: async () => (await import('../editor/index.ts')).YamlEditor },
];
