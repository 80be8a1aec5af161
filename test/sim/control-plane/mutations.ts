import type { Edit } from '../mutations/mutation.ts';

/** A deliberate bug of the control plane, which the simulation must find. */
export interface Mutation {
  readonly name: string;
  /** The runs use only these kinds, which saves the seeds that never reach the changed code. */
  readonly kinds: readonly string[];
  readonly edits: readonly Edit[];
}

const controllers = 'apps/controller-manager/src';
const scheduler = 'apps/scheduler/src';
const client = 'packages/client/src';
const noWakeAfterRelist = {
  file: `${controllers}/runner/runner.ts`,
  find: 'this.#queue.addAfter(allKeys, relistDelayMs)',
  replace: 'undefined',
};

export const mutations: readonly Mutation[] = [
  // Wherry has had these bugs.
  {
    name: 'replaced-owner-counts-as-changed',
    kinds: ['Deployment'],
    edits: [
      noWakeAfterRelist,
      {
        file: `${client}/informer/informer.ts`,
        find: 'delta.old.metadata.uid !== delta.object.metadata.uid',
        replace: 'false',
      },
    ],
  },
  {
    name: 'timeout-counts-as-failure',
    kinds: ['Job'],
    edits: [{ file: `${client}/rest/unknown-outcome.ts`, find: 'error.code >= 500', replace: 'error.code === 500' }],
  },
  {
    name: 'unconfirmed-creation-is-repeated',
    kinds: ['DaemonSet'],
    edits: [
      { file: `${controllers}/runner/execute.ts`, find: 'this.#unconfirmed.mayHaveCreated(step, now())', replace: '' },
    ],
  },
  {
    name: 'failed-status-repeats-the-job',
    kinds: ['CronJob'],
    edits: [
      { file: `${controllers}/cron-job/reconcile.ts`, find: 'latestUnrecordedTime(view, now);', replace: 'undefined;' },
    ],
  },
  {
    name: 'new-leader-starts-from-an-old-list',
    kinds: ['ReplicaSet'],
    edits: [
      {
        file: `${controllers}/runner/informers.ts`,
        find: 'startsWithNewest: true',
        replace: 'startsWithNewest: false',
      },
    ],
  },
  {
    name: 'unseen-deletion-wakes-nothing',
    kinds: ['Service'],
    edits: [noWakeAfterRelist],
  },

  {
    name: 'both-candidates-lead',
    kinds: ['ReplicaSet'],
    edits: [
      {
        file: `${controllers}/leader-election.ts`,
        find: 'lease: { namespace, name }',
        replace: 'lease: { namespace, name: randomUUID() }',
      },
    ],
  },
  {
    name: 'own-writes-are-not-awaited',
    kinds: ['Deployment', 'Job'],
    edits: [
      {
        file: `${controllers}/runner/runner.ts`,
        find: '!this.#expectations.satisfied(key, clock.epochMs())',
        replace: 'false',
      },
    ],
  },
  {
    name: 'surge-is-one-too-high',
    kinds: ['Deployment'],
    edits: [
      {
        file: `${controllers}/deployment/scale.ts`,
        find: 'wanted + maxSurge(deployment) -',
        replace: 'wanted + maxSurge(deployment) + 1 -',
      },
    ],
  },
  {
    name: 'available-pods-wake-nothing',
    kinds: ['ReplicationController'],
    edits: [
      {
        file: `${controllers}/replica-set/reconcile.ts`,
        find: '[delayMs, nextAvailableMs(set, claimed, now)]',
        replace: '[delayMs]',
      },
    ],
  },
  {
    name: 'nodes-wake-no-daemon-set',
    kinds: ['DaemonSet'],
    edits: [{ file: `${controllers}/daemon-set/controller.ts`, find: 'return woken.map(keyOf)', replace: 'return []' }],
  },
  {
    name: 'old-labels-wake-no-service',
    kinds: ['Pod', 'Service'],
    edits: [
      { file: `${controllers}/endpoints/services-of-pods.ts`, find: 'of [old, pod]', replace: 'of [pod ?? old]' },
    ],
  },
  {
    name: 'readiness-wakes-no-budget',
    kinds: ['ReplicaSet', 'PodDisruptionBudget'],
    edits: [{ file: `${controllers}/disruption/controller.ts`, find: 'ready: isPodReady(pod),', replace: '' }],
  },
  {
    name: 'pods-of-a-deleted-job-keep-their-finalizer',
    kinds: ['Job'],
    edits: [
      {
        file: `${controllers}/job/controller.ts`,
        find: 'return { stray: pod, gone: owner }',
        replace: 'return undefined',
      },
    ],
  },
  {
    name: 'running-index-counts-as-free',
    kinds: ['Job'],
    edits: [{ file: `${controllers}/job/pod-changes.ts`, find: ', indexesOfPods(job, occupied))', replace: ')' }],
  },
  {
    name: 'collector-trusts-its-cache',
    kinds: ['ReplicaSet'],
    edits: [
      { file: `${controllers}/garbage-collector/controller.ts`, find: 'if (this.#absent.has(id)) ', replace: '' },
    ],
  },
  {
    name: 'quota-only-grows',
    kinds: ['Pod', 'ResourceQuota'],
    edits: [
      {
        file: `${controllers}/resource-quota/reconcile.ts`,
        find: "amount === undefined ? '0'",
        replace: "amount === undefined ? (quota.status?.used?.[name] ?? '0')",
      },
    ],
  },
  {
    name: 'claims-wake-no-volume',
    kinds: ['PersistentVolume', 'PersistentVolumeClaim'],
    edits: [
      {
        file: `${controllers}/persistent-volume/controller.ts`,
        find: ', ...reservedFor(claim, cache).map(keyOf)]',
        replace: ']',
      },
    ],
  },
  {
    name: 'bound-pod-is-not-assumed',
    kinds: ['ReplicaSet'],
    edits: [{ file: `${scheduler}/scheduler.ts`, find: 'this.state.assume(info, node);', replace: '' }],
  },
  {
    name: 'unconfirmed-binding-frees-its-node',
    kinds: ['ReplicaSet'],
    edits: [
      {
        file: `${scheduler}/binding/unconfirmed-binding.ts`,
        find: 'return isUnknownOutcome(error.cause)',
        replace: 'return false',
      },
    ],
  },
  {
    name: 'deleted-pod-keeps-its-resources',
    kinds: ['ReplicaSet'],
    edits: [{ file: `${scheduler}/cluster-changes.ts`, find: 'this.#state.removePod(key);', replace: 'undefined;' }],
  },
];
