import { expect, test } from 'vitest';
import type { ObjectMeta } from '@wherry/apimachinery';
import {
  daemonSets,
  statefulSets,
  type ControllerRevision,
  type DaemonSet,
  type Node,
  type PersistentVolumeClaim,
  type Pod,
  type Resource,
  type StatefulSet,
} from '@wherry/api';
import { revisionHistoryOf, type ExistingRevisions } from '../controller-revision/history.ts';
import { reconcileDaemonSet, type DaemonSetView } from '../daemon-set/reconcile.ts';
import { golden } from './print-plan.ts';
import type { Plan } from '../runner/plan.ts';
import { reconcileStatefulSet } from '../stateful-set/reconcile.ts';

const now = Date.parse('2026-01-01T12:00:00Z');
const at = (secondsAgo: number): string => `${new Date(now - secondsAgo * 1000).toISOString().slice(0, 19)}Z`;

const selector = { matchLabels: { app: 'db' } };
const template = (image: string) => ({
  metadata: { labels: { app: 'db' } } as unknown as ObjectMeta,
  spec: { containers: [{ name: 'c', image }] },
});

/** Returns the revisions of a set, one for each image, as the controller creates them. */
function keptOf<T extends DaemonSet | StatefulSet>(
  set: T,
  resource: Resource,
  label: string,
  images: string[],
): ExistingRevisions {
  const revisions = images.map((image, index): ControllerRevision => {
    const then = { ...set, spec: { ...set.spec, template: template(image) } } as T;
    const { newest } = revisionHistoryOf(then, resource, label, { revisions: [], claims: [], taken: undefined });
    const metadata = { ...newest.metadata, name: `db-${image}`, uid: `uid-${image}` };
    return {
      ...newest,
      revision: index + 1,
      metadata: { ...metadata, labels: { ...metadata.labels, [label]: image } },
    };
  });
  return { revisions, claims: [], taken: undefined };
}

interface Told {
  readonly revision?: string;
  readonly node?: string;
  readonly phase?: string;
  /** The number of seconds for which the pod has been ready. By default, the pod is not ready. */
  readonly readyFor?: number | undefined;
  readonly leaving?: boolean;
  readonly labels?: Record<string, string>;
}

function pod(owner: 'StatefulSet' | 'DaemonSet', name: string, told: Told = {}): Pod {
  const { revision, node, phase = 'Running', readyFor, leaving, labels } = told;
  return {
    metadata: {
      name,
      namespace: 'ns',
      uid: `uid-${name}`,
      creationTimestamp: at(1000),
      deletionTimestamp: leaving === true ? at(1) : undefined,
      labels: { app: 'db', ...(revision && { 'controller-revision-hash': revision }), ...labels },
      ownerReferences: [{ apiVersion: 'apps/v1', kind: owner, name: 'db', uid: 'set', controller: true }],
    },
    spec: { containers: [{ name: 'c', image: 'i' }], nodeName: node },
    status: {
      phase,
      conditions: readyFor === undefined ? [] : [{ type: 'Ready', status: 'True', lastTransitionTime: at(readyFor) }],
    },
  };
}

test('the plans for StatefulSets match the golden file', async () => {
  const set = (spec: Partial<StatefulSet['spec']> = {}, status?: StatefulSet['status']): StatefulSet => ({
    metadata: { name: 'db', namespace: 'ns', uid: 'set', generation: 2 },
    spec: { replicas: 3, selector, serviceName: 'db', template: template('two'), ...spec },
    status,
  });
  const member = (ordinal: number, told: Told = {}): Pod => {
    const name = `db-${ordinal}`;
    const labels = { 'statefulset.kubernetes.io/pod-name': name, 'apps.kubernetes.io/pod-index': String(ordinal) };
    return pod('StatefulSet', name, { revision: 'db-two', readyFor: 500, ...told, labels });
  };
  const run = (of: StatefulSet, pods: Pod[], claims: PersistentVolumeClaim[] = [], images = ['one', 'two']): Plan =>
    reconcileStatefulSet(
      {
        set: of,
        pods,
        kept: keptOf(of, statefulSets, 'controller.kubernetes.io/hash', images),
        volumeClaim: (name) => claims.find(({ metadata }) => metadata.name === name),
      },
      now,
    );
  const parallel = { podManagementPolicy: 'Parallel' };
  const rolling = (rollingUpdate: object) => ({ updateStrategy: { type: 'RollingUpdate', rollingUpdate } });
  const old = { revision: 'db-one' };
  const changing = { replicas: 3, currentRevision: 'db-one' };
  const data: PersistentVolumeClaim = { metadata: { name: 'data', labels: { tier: 'gold' } }, spec: {} };
  const withData = { volumeClaimTemplates: [data] };
  const deleting = { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' } };
  const claim = (ordinal: number, more: Partial<ObjectMeta> = {}): PersistentVolumeClaim => ({
    metadata: { name: `data-db-${ordinal}`, namespace: 'ns', uid: `claim-${ordinal}`, ...more },
    spec: {},
  });
  const owner = (kind: string, name: string, uid: string) => ({
    ownerReferences: [
      { apiVersion: kind === 'Pod' ? 'v1' : 'apps/v1', kind, name, uid, controller: true, blockOwnerDeletion: true },
    ],
  });
  await golden('stateful-set', {
    'new: creates the first revision and the first pod': run(set({ ordinals: { start: 5 } }), [], [], []),
    'the next pod waits until the previous one is available': run(set({ minReadySeconds: 60 }), [
      member(0, { readyFor: 20 }),
    ]),
    'Parallel: creates all missing pods': run(set(parallel), [member(1, { phase: 'Pending' })]),
    'a pod waits for its claims': run(set({ ...withData, ...deleting }), []),
    'a pod is created when its claims exist': run(set(withData), [], [claim(0)]),
    'an earlier pod owns the claim: waits': run(set(withData), [], [claim(0, owner('Pod', 'db-0', 'earlier'))]),
    'the claim is being deleted: reports it': run(set(withData), [], [claim(0, { deletionTimestamp: at(1) })]),
    'a failed pod is deleted before it is created again': run(set(), [member(0), member(1, { phase: 'Failed' })]),
    'scaled down: deletes the highest ordinal, and its claim according to the retention policy': run(
      set({ replicas: 1, ...withData, ...deleting }),
      [member(0), member(1), member(2)],
      [0, 1, 2].map((ordinal) => claim(ordinal, owner('StatefulSet', 'db', 'set'))),
    ),
    'scaled down, Parallel: all at once': run(
      set({ replicas: 1, ...parallel }),
      [0, 1, 2].map((n) => member(n)),
    ),
    'scaled down, another pod is unhealthy: waits': run(set({ replicas: 0 }), [
      member(0, { readyFor: undefined }),
      member(1),
      member(2, { readyFor: undefined }),
    ]),
    'a new template: starts with the highest ordinal': run(set({}, changing), [
      member(0, old),
      member(1, old),
      member(2, old),
    ]),
    'a new template with maxUnavailable 2 and partition 1': run(
      set(rolling({ partition: 1, maxUnavailable: 2 }), changing),
      [0, 1, 2].map((n) => member(n, old)),
    ),
    'a missing pod below the partition is created from the old revision': run(
      set(rolling({ partition: 1 }), changing),
      [member(1, old), member(2)],
    ),
    'Parallel: an unavailable old pod is replaced first, and the others wait': run(set(parallel, changing), [
      member(0, { ...old, readyFor: undefined }),
      member(1, old),
      member(2, old),
    ]),
    'OnDelete: nothing is replaced': run(
      set({ updateStrategy: { type: 'OnDelete' } }, changing),
      [0, 1, 2].map((n) => member(n, old)),
    ),
    'OnDelete: the update is complete when all pods have the new template': run(
      set({ updateStrategy: { type: 'OnDelete' } }, changing),
      [0, 1, 2].map((n) => member(n)),
    ),
    'all pods have the new template: the update is complete': run(
      set({}, changing),
      [0, 1, 2].map((n) => member(n)),
    ),
    'revisions above the history limit are deleted, unless a pod uses them': run(
      set({ replicas: 1, revisionHistoryLimit: 1 }, { replicas: 1, currentRevision: 'db-two' }),
      [member(0, old)],
      [],
      ['zero', 'one', 'minus', 'two'],
    ),
    'a rollback makes the earlier revision the newest': run(
      set({ template: template('one') }, { replicas: 3, currentRevision: 'db-two' }),
      [0, 1, 2].map((n) => member(n)),
    ),
    'an orphan is adopted only if its name belongs to the set': run(
      set({ replicas: 1 }),
      ['db-0', 'other-1'].map((name) => ({
        ...member(0),
        metadata: { name, namespace: 'ns', uid: name, labels: { app: 'db' } },
      })),
    ),
    'being deleted: only updates the status': run(
      { ...set(), metadata: { ...set().metadata, deletionTimestamp: at(1) } },
      [member(0)],
      [],
      [],
    ),
  });
});

test('the plans for DaemonSets match the golden file', async () => {
  const set = (spec: Partial<DaemonSet['spec']> = {}): DaemonSet => ({
    metadata: { name: 'db', namespace: 'ns', uid: 'set', generation: 2 },
    spec: { selector, template: template('two'), ...rolling({ maxUnavailable: 1 }), ...spec },
  });
  const rolling = (rollingUpdate: object) => ({ updateStrategy: { type: 'RollingUpdate', rollingUpdate } });
  const node = (name: string, ...taints: [key: string, effect: string][]): Node => ({
    metadata: { name, labels: { disk: name === 'n1' ? 'ssd' : 'hdd' } },
    spec: { taints: taints.map(([key, effect]) => ({ key, effect })) },
  });
  const daemon = (name: string, told: Told): Pod => pod('DaemonSet', name, { revision: 'two', readyFor: 500, ...told });
  const nodes = ['n1', 'n2', 'n3'].map((name) => node(name));
  const run = (of: DaemonSet, pods: Pod[], more: Partial<DaemonSetView> = {}): Plan =>
    reconcileDaemonSet(
      {
        set: of,
        pods,
        nodes,
        memory: undefined,
        kept: keptOf(of, daemonSets, 'controller-revision-hash', ['one', 'two']),
        ...more,
      },
      now,
    );
  const everywhere = (told: Told): Pod[] =>
    ['n1', 'n2', 'n3'].map((name) => daemon(`on-${name}`, { ...told, node: name }));
  const failed = [daemon('on-n1', { node: 'n1', phase: 'Failed', readyFor: undefined })];
  await golden('daemon-set', {
    'creates a pod on each node whose taints are tolerated, including cordoned nodes': run(set(), [], {
      nodes: [
        node('cordoned', ['node.kubernetes.io/unschedulable', 'NoSchedule']),
        node('reserved', ['mine', 'NoSchedule']),
      ],
    }),
    'pods are deleted from nodes that no longer match or have a NoExecute taint, but not for NoSchedule': run(
      set({ template: { ...template('two'), spec: { ...template('two').spec, nodeSelector: { disk: 'hdd' } } } }),
      everywhere({}),
      { nodes: [node('n1'), node('n2', ['mine', 'NoSchedule']), node('n3', ['mine', 'NoExecute'])] },
    ),
    'the node of an unscheduled pod was deleted': run(
      set(),
      [
        {
          ...daemon('waits', {}),
          spec: {
            containers: [],
            affinity: {
              nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: {
                  nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['gone'] }] }],
                },
              },
            },
          },
        },
      ],
      { nodes: [] },
    ),
    'a failed pod is replaced': run(set(), failed, { nodes: [node('n1')] }),
    'a pod that fails again is replaced after a delay': run(set(), failed, {
      nodes: [node('n1')],
      memory: { generation: 2, backOffs: { n1: { sinceMs: now - 500, delayMs: 2000 } } },
    }),
    'two pods on one node: the older one is kept': run(
      set(),
      [daemon('b', { node: 'n1' }), daemon('a', { node: 'n1' })],
      {
        nodes: [node('n1')],
      },
    ),
    'a new template: replaces one pod at a time': run(set(), everywhere({ revision: 'one' })),
    'a new template: a new pod and an old pod are unavailable': run(set(), [
      daemon('new', { node: 'n1', readyFor: undefined }),
      daemon('ill', { node: 'n2', revision: 'one', readyFor: undefined }),
      daemon('old', { node: 'n3', revision: 'one' }),
    ]),
    'with surge: creates the new pod first': run(
      set(rolling({ maxSurge: '30%', maxUnavailable: 0 })),
      everywhere({ revision: 'one' }),
    ),
    'with surge: deletes the old pod when the new one is available': run(
      set(rolling({ maxSurge: 1, maxUnavailable: 0 })),
      [...everywhere({ revision: 'one' }), daemon('new', { node: 'n1' })],
    ),
    'OnDelete: nothing is replaced': run(
      set({ updateStrategy: { type: 'OnDelete' } }),
      everywhere({ revision: 'one' }),
    ),
  });
});

test('a revision name is a collision if the existing revision has another owner or other data', () => {
  const set: StatefulSet = {
    metadata: { name: 'db', uid: 'set' },
    spec: { selector, template: template('one') },
    status: { replicas: 0, collisionCount: 1 },
  };
  const none: ExistingRevisions = { revisions: [], claims: [], taken: undefined };
  const history = (taken: ControllerRevision | undefined) =>
    revisionHistoryOf(set, statefulSets, 'hash', { ...none, taken });
  const { newest: own, collisionCount } = history(undefined);
  expect([collisionCount, history(own).collisionCount]).toEqual([1, 1]);
  expect(history({ ...own, metadata: { ...own.metadata, ownerReferences: [] } }).collisionCount).toBe(2);
  expect(history({ ...own, data: {} }).collisionCount).toBe(2);
});

test('a DaemonSet applies minReadySeconds and revisionHistoryLimit', () => {
  const plan = (spec: Partial<DaemonSet['spec']>): Plan => {
    const metadata = { name: 'db', namespace: 'ns', uid: 'set' };
    const set: DaemonSet = { metadata, spec: { selector, template: template('two'), ...spec } };
    const kept = keptOf(set, daemonSets, 'controller-revision-hash', ['zero', 'one', 'two']);
    const pods = [pod('DaemonSet', 'a', { node: 'n1', revision: 'two', readyFor: 20 })];
    return reconcileDaemonSet(
      { set, kept, pods, nodes: [{ metadata: { name: 'n1' }, spec: {} }], memory: undefined },
      now,
    );
  };
  expect(plan({ minReadySeconds: 10 }).status).toMatchObject([{ object: { status: { numberAvailable: 1 } } }]);
  expect(plan({ minReadySeconds: 60 }).status).toMatchObject([{ object: { status: { numberUnavailable: 1 } } }]);
  expect(plan({ revisionHistoryLimit: 2 }).delete).toEqual([]);
  expect(plan({ revisionHistoryLimit: 1 }).delete).toMatchObject([{ name: 'db-zero' }]);
});
