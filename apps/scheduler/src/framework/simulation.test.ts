import type { Node, Pod } from '@wherry/api';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ClusterState, createPodInfo, nodeChanges, type PodInfo } from '@wherry/scheduling';
import { defaultProfile, defaultProfiles } from '../testing/default-profile.ts';
import { nodeFixture, podFixture, type NodeFixtureOptions, type PodFixtureOptions } from '../testing/pod-fixture.ts';
import { schedulePod, type NoNodeFound } from './schedule-pod.ts';
import { SchedulingQueue, type QueuedPod } from './scheduling-queue.ts';
import { cases } from '@wherry/harness/cases';

const zone = fc.constantFrom('a', 'b');

const node: fc.Arbitrary<NodeFixtureOptions> = fc.record({
  name: fc.constantFrom('n0', 'n1', 'n2'),
  cpu: fc.constantFrom(1, 2, 4),
  pods: fc.constantFrom(0, 2, 5),
  labels: fc.record({ zone }),
  taints: fc.constantFrom<string[]>([], ['k=v:NoSchedule'], ['k=v:PreferNoSchedule', 'x=y:NoExecute']),
  unschedulable: fc.boolean(),
});
const pod: fc.Arbitrary<PodFixtureOptions> = fc.record({
  name: fc.constantFrom('p0', 'p1', 'p2', 'p3', 'p4', 'p5', 'p6', 'p7'),
  cpu: fc.constantFrom('100m', '1', '3'),
  ports: fc.constantFrom<number[]>([], [80], [80, 81]),
  spec: fc.record({
    priority: fc.nat(2),
    nodeSelector: fc.constantFrom<Record<string, string>>({}, { zone: 'a' }, { zone: 'b' }),
    tolerations: fc.constantFrom<NonNullable<Pod['spec']['tolerations']>>(
      [],
      [{ key: 'k', operator: 'Exists' }],
      [{ operator: 'Exists' }],
    ),
    schedulingGates: fc.constantFrom<{ name: string }[]>([], [], [], [{ name: 'g' }]),
  }),
});

/** Nodes with room enough, and pods that mind each other. */
const roomyNode: fc.Arbitrary<NodeFixtureOptions> = fc.record({
  name: fc.constantFrom('n0', 'n1', 'n2'),
  labels: fc.record({ zone }, { requiredKeys: [] }),
  taints: fc.constantFrom<string[]>([], [], ['k=v:NoSchedule']),
});
const labelSelector = { matchLabels: { app: 'x' } };
const term = { topologyKey: 'zone', labelSelector };
const spread = { maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule', labelSelector };
const choosyPod: fc.Arbitrary<PodFixtureOptions> = fc.record({
  name: fc.constantFrom('p0', 'p1', 'p2', 'p3', 'p4', 'p5', 'p6', 'p7'),
  labels: fc.constantFrom<Record<string, string>>({}, { app: 'x' }),
  spec: fc.constantFrom<Partial<Pod['spec']>>(
    { tolerations: [{ operator: 'Exists' }] },
    { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } },
    { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } },
    { topologySpreadConstraints: [spread] },
    { topologySpreadConstraints: [{ ...spread, nodeTaintsPolicy: 'Honor' }] },
  ),
});

type Step = { node: NodeFixtureOptions } | { loseNode: string } | { pod: PodFixtureOptions } | { losePod: string };
const steps = (nodes: fc.Arbitrary<NodeFixtureOptions>, pods: fc.Arbitrary<PodFixtureOptions>): fc.Arbitrary<Step[]> =>
  fc.array(
    fc.oneof(
      fc.record({ node: nodes }),
      fc.record({ loseNode: fc.constantFrom('n0', 'n1', 'n2') }),
      fc.record({ pod: pods }),
      fc.record({ pod: pods }),
      fc.record({ losePod: fc.constantFrom('p0', 'p1', 'p2', 'p3', 'p4', 'p5', 'p6', 'p7') }),
    ),
    { maxLength: 40, size: 'max' },
  );

/** The core without its shell: every decision is bound at once, and time passes between the steps. */
class World {
  readonly state = new ClusterState();
  readonly queue = new SchedulingQueue(defaultProfiles);
  readonly pods = new Map<string, Pod>();
  readonly nodes = new Map<string, Node>();
  nowMs = 0;

  take(change: Step): void {
    this.nowMs += 100_000;
    if ('node' in change) this.#setNode(nodeFixture(change.node));
    else if ('pod' in change) this.#addPod(podFixture(change.pod));
    else if ('losePod' in change) this.#removePod(`default/${change.losePod}`);
    else {
      this.nodes.delete(change.loseNode);
      const lost = this.state.removeNode(change.loseNode);
      if (lost !== undefined) this.queue.wake({ type: 'node-removed', node: lost }, this.nowMs);
    }
    this.#work();
  }

  #setNode(made: Node): void {
    const old = this.nodes.get(made.metadata.name);
    this.nodes.set(made.metadata.name, made);
    const info = this.state.setNode(made);
    if (old === undefined) this.queue.wake({ type: 'node-added', node: info }, this.nowMs);
    else {
      const changes = nodeChanges(old, made);
      if (changes.size > 0) this.queue.wake({ type: 'node-updated', node: info, changes }, this.nowMs);
    }
  }
  #addPod(made: Pod): void {
    const info = createPodInfo(made);
    const known = this.pods.get(info.key);
    // An update can change all fields of these pods, but only while they wait for a node.
    if (known !== undefined && this.state.isPlaced(info.key)) return;
    this.pods.set(info.key, made);
    this.#withdraw(info);
    this.queue.update(info, true, this.nowMs);
  }
  #removePod(key: string): void {
    const info = this.queue.get(key)?.info;
    if (info !== undefined) this.#withdraw(info);
    this.pods.delete(key);
    this.queue.delete(key);
    const freed = this.state.removePod(key);
    if (freed !== undefined) this.queue.wake({ type: 'pod-freed', freed }, this.nowMs);
  }
  #withdraw(info: PodInfo): void {
    if (this.state.nominations.nodeOf(info.key) === undefined) return;
    this.state.nominations.delete(info.key);
    this.queue.wake({ type: 'pod-freed', freed: info }, this.nowMs);
  }
  #work(): void {
    // Woken pods may still have to wait out their back-off, and wake others then.
    for (let nowMs = this.nowMs; nowMs <= this.nowMs + 60_000; nowMs += 10_000) {
      for (let next = this.queue.pop(nowMs); next !== undefined; next = this.queue.pop(nowMs)) {
        const decision = schedulePod(defaultProfile, this.state, next.info, { startIndex: next.attempts, random: 0.5 });
        if ('diagnosis' in decision) this.#reject(next, decision, nowMs);
        else {
          this.state.assume(next.info, decision.node);
          this.queue.delete(next.info.key);
          this.#withdraw(next.info);
          this.queue.wake({ type: 'pod-placed', placed: next.info }, nowMs);
        }
      }
    }
  }

  #reject(pod: QueuedPod, { diagnosis, postFilter }: NoNodeFound, nowMs: number): void {
    const preemption = postFilter !== undefined && 'best' in postFilter ? postFilter.best : undefined;
    const victims = preemption?.victims ?? [];
    if (preemption !== undefined) this.state.nominations.set(pod.info, preemption.node);
    else this.#withdraw(pod.info);
    this.queue.fail(pod, diagnosis.plugins, nowMs);
    for (const { key } of victims) this.#removePod(key);
  }
}

test.each([
  ['on small nodes', steps(node, pod)],
  ['beside others that it minds', steps(roomyNode, choosyPod)],
])('never leaves a pod waiting for which there is a node, and never loses one: %s', (_case, changes) => {
  fc.assert(
    fc.property(changes, (all) => {
      const world = new World();
      for (const change of all) {
        world.take(change);
        const waiting = [...world.pods.keys()].filter((key) => !world.state.isPlaced(key));
        const { active, backoff, unschedulable, gated } = world.queue.counts;
        expect([active, backoff]).toEqual([0, 0]);
        expect(unschedulable + gated).toBe(waiting.length);
        for (const key of waiting) {
          const queued = world.queue.get(key);
          expect(queued?.queue).toBe(queued?.info.pod.spec.schedulingGates?.length ? 'gated' : 'unschedulable');
          if (queued === undefined || queued.queue === 'gated') continue;
          const decision = schedulePod(defaultProfile, world.state, queued.info, { startIndex: 0, random: 0 });
          expect('diagnosis' in decision ? 'no node' : decision.node).toBe('no node');
        }
      }
    }),
    { numRuns: cases(600) },
  );
});
