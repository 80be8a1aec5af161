import type { Edit } from '../mutations/mutation.ts';

/** A deliberate bug of the control plane, which the simulation must find. */
export interface Mutation {
  readonly name: string;
  /** The runs use only these kinds, which saves the seeds that never reach the changed code. */
  readonly kinds: readonly string[];
  readonly edits: readonly Edit[];
}

const editIn = (folder: string) => (file: string, find: string, replace: string) => ({
  file: `${folder}/src/${file}.ts`,
  find,
  replace,
});
const controllers = editIn('apps/controller-manager');
const scheduler = editIn('apps/scheduler');
const client = editIn('packages/client');
const noWakeAfterRelist = controllers('runner/runner', 'this.#queue.addAfter(allKeys, relistDelayMs)', 'undefined');

// biome-ignore format: one line for each edit
export const mutations: readonly Mutation[] = [
  // Wherry has had these bugs.
  mutation('replaced-owner-counts-as-changed', 'Deployment', noWakeAfterRelist,
    client('informer/informer', 'delta.old.metadata.uid !== delta.object.metadata.uid', 'false')),
  mutation('timeout-counts-as-failure', 'Job',
    client('rest/unknown-outcome', 'error.code >= 500', 'error.code === 500')),
  mutation('unconfirmed-creation-is-repeated', 'DaemonSet',
    controllers('runner/execute', 'this.#unconfirmed.mayHaveCreated(step, now())', '')),
  mutation('failed-status-repeats-the-job', 'CronJob',
    controllers('cron-job/reconcile', 'latestUnrecordedTime(view, now);', 'undefined;')),
  mutation('new-leader-starts-from-an-old-list', 'ReplicaSet',
    controllers('runner/informers', 'startsWithNewest: true', 'startsWithNewest: false')),
  mutation('unseen-deletion-wakes-nothing', 'Service', noWakeAfterRelist),

  mutation('both-candidates-lead', 'ReplicaSet',
    controllers('leader-election', 'lease: { namespace, name }', 'lease: { namespace, name: randomUUID() }')),
  mutation('own-writes-are-not-awaited', 'Deployment Job',
    controllers('runner/runner', '!this.#expectations.satisfied(key, clock.epochMs())', 'false')),
  mutation('surge-is-one-too-high', 'Deployment',
    controllers('deployment/scale', 'wanted + maxSurge(deployment) -', 'wanted + maxSurge(deployment) + 1 -')),
  mutation('available-pods-wake-nothing', 'ReplicationController',
    controllers('replica-set/reconcile', '[delayMs, nextAvailableMs(set, claimed, now)]', '[delayMs]')),
  mutation('nodes-wake-no-daemon-set', 'DaemonSet',
    controllers('daemon-set/controller', 'return woken.map(keyOf)', 'return []')),
  mutation('old-labels-wake-no-service', 'Pod Service',
    controllers('endpoints/services-of-pods', 'of [old, pod]', 'of [pod ?? old]')),
  mutation('readiness-wakes-no-budget', 'ReplicaSet PodDisruptionBudget',
    controllers('disruption/controller', 'ready: isPodReady(pod),', '')),
  mutation('pods-of-a-deleted-job-keep-their-finalizer', 'Job',
    controllers('job/controller', 'return { stray: pod, gone: owner }', 'return undefined')),
  mutation('running-index-counts-as-free', 'Job',
    controllers('job/pod-changes', ', indexesOfPods(job, occupied))', ')')),
  mutation('collector-trusts-its-cache', 'ReplicaSet',
    controllers('garbage-collector/controller', 'if (this.#absent.has(id)) ', '')),
  mutation('quota-only-grows', 'Pod ResourceQuota',
    controllers('resource-quota/reconcile', "amount === undefined ? '0'", "amount === undefined ? (quota.status?.used?.[name] ?? '0')")),
  mutation('claims-wake-no-volume', 'PersistentVolume PersistentVolumeClaim',
    controllers('persistent-volume/controller', ', ...reservedFor(claim, cache).map(keyOf)]', ']')),
  mutation('bound-pod-is-not-assumed', 'ReplicaSet',
    scheduler('scheduler', 'this.state.assume(info, node);', '')),
  mutation('unconfirmed-binding-frees-its-node', 'ReplicaSet',
    scheduler('binding/unconfirmed-binding', 'return isUnknownOutcome(error.cause)', 'return false')),
  mutation('deleted-pod-keeps-its-resources', 'ReplicaSet',
    scheduler('scheduler', 'this.state.removePod(key);', 'undefined;')),
];

function mutation(name: string, kinds: string, ...edits: Edit[]): Mutation {
  return { name, kinds: kinds.split(' '), edits };
}
