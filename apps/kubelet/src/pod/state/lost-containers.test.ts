import type { Container } from '@wherry/api';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { cases } from '@wherry/harness/cases';
import { SimulatedPod } from '../../testing/simulated-pod.ts';
import { reportedStatus } from './pod-properties.ts';

const named = (...names: string[]): Container[] => names.map((name) => ({ name, image: 'i:1' }));
const start = (restartPolicy: string, apps = ['app'], init: string[] = []): SimulatedPod =>
  new SimulatedPod({ restartPolicy, containers: named(...apps), initContainers: named(...init) }).settle();
const unknown = { terminated: { reason: 'ContainerStatusUnknown', exitCode: 137 } };

describe.each<[string, (pod: SimulatedPod) => SimulatedPod]>([
  ['while the kubelet runs', (pod) => pod.settle()],
  ['while the kubelet is down', (pod) => pod.restartKubelet().settle()],
])('containers vanish %s', (_, notice) => {
  test.each(['remove', 'wipe'] as const)('a pod that never restarts fails and does not run again (%s)', (loss) => {
    const pod = notice(start('Never')[loss]('app'));
    expect(pod.starts).toEqual(['app']);
    expect(pod.pod.status?.phase).toBe('Failed');
    expect(pod.status('app')).toMatchObject({ state: unknown, restartCount: 0, ready: false });
  });

  test.each(['Always', 'OnFailure'])(
    'with the policy %s, the container runs again and the restart counts',
    (policy) => {
      const pod = notice(start(policy).exit('app', 1).settle().wait(60).wipe()).wait(10).settle();
      expect(pod.status('app')).toMatchObject({ state: { running: {} }, lastState: unknown, restartCount: 2 });
      expect(pod.reports.slice(1).map(({ status }) => status?.phase)).not.toContain('Pending');
    },
  );

  test('the last state is that of the vanished container, not of an older one', () => {
    const pod = notice(start('Always').exit('app', 1).settle().remove('app')).wait(10).settle();
    expect(pod.status('app')).toMatchObject({ state: { running: {} }, lastState: unknown, restartCount: 2 });
  });

  test('a container that has succeeded does not run again', () => {
    const pod = notice(start('OnFailure', ['a', 'b']).exit('a', 0).settle().prune())
      .exit('b', 0)
      .settle();
    expect(pod.starts).toEqual(['a', 'b']);
    expect(pod.pod.status?.phase).toBe('Succeeded');
  });

  test('an init container that has completed does not run again in the same sandbox', () => {
    const pod = notice(start('Never', ['app'], ['one', 'two']).exit('one', 0).settle().prune());
    expect(pod.exit('two', 0).settle().starts).toEqual(['one', 'two', 'app']);
  });

  test('a running init container fails a pod that never restarts', () => {
    const pod = notice(start('Never', ['app'], ['one']).wipe());
    expect(pod.starts).toEqual(['one']);
    expect(pod.pod.status?.phase).toBe('Failed');
    expect(pod.status('one')?.state).toMatchObject(unknown);
  });

  test('all init containers run again in a new sandbox before the app containers', () => {
    const pod = notice(start('Always', ['app'], ['one']).exit('one', 0).settle().wipe());
    expect(pod.starts).toEqual(['one', 'app', 'one']);
    expect(pod.exit('one', 0).settle().status('app')?.restartCount).toBe(1);
    expect(pod.status('one')?.restartCount).toBe(1);
  });

  test('an ephemeral container does not run again', () => {
    const pod = new SimulatedPod({ containers: named('app'), ephemeralContainers: named('debug') }).settle();
    expect(notice(pod.remove('debug')).starts).toEqual(['app', 'debug']);
    expect(pod.status('debug')?.state).toMatchObject(unknown);
  });
});

test('a prune does not end the back-off of a container', () => {
  const pod = start('Always').exit('app', 1).settle().exit('app', 1).settle().prune().settle();
  expect(pod.status('app')).toMatchObject({ state: { waiting: { reason: 'CrashLoopBackOff' } }, restartCount: 1 });
  expect(pod.wait(10).settle().status('app')).toMatchObject({ state: { running: {} }, restartCount: 2 });
});

test.each([0, 1])('a reboot fails a pod that never restarts, after its init container exited with %i', (code) => {
  const pod = start('Never', ['app'], ['one']).exit('one', code).reboot().settle();
  expect(pod.starts).toEqual(['one']);
  expect(pod.pod.status?.phase).toBe('Failed');
});

const names = ['one', 'sidecar', 'two', 'a', 'b'];
const incident = fc.record({
  kind: fc.constantFrom(
    'exit',
    'exit',
    'exit',
    'exit',
    'remove',
    'removeSandboxes',
    'prune',
    'wipe',
    'reboot',
    'restartKubelet',
  ),
  name: fc.constantFrom(...names),
  code: fc.constantFrom(0, 0, 0, 1, 42),
  seconds: fc.constantFrom(0, 0, 400),
  isNoticed: fc.boolean(),
});

test('whatever vanishes, restart counts equal the restarts, and the policy Never runs nothing twice', () => {
  const rule = { action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [42] } };
  const policy = fc.constantFrom('Never', 'OnFailure', 'Always');
  const incidents = fc.array(incident, { maxLength: 30, size: 'max' });
  const property = fc.property(
    policy,
    fc.boolean(),
    fc.boolean(),
    incidents,
    (restartPolicy, hasInit, hasRule, all) => {
      const sidecar = { name: 'sidecar', restartPolicy: 'Always', restartPolicyRules: hasRule ? [rule] : [] };
      const initContainers = hasInit ? [...named('one'), sidecar, ...named('two')] : [];
      const pod = new SimulatedPod({ restartPolicy, initContainers, containers: named('a', 'b') }).settle();
      for (const { kind, name, code, seconds, isNoticed } of all) {
        pod.wait(seconds)[kind](name, code);
        if (isNoticed) pod.settle();
      }
      pod.settle();
      for (const name of names) {
        const runs = pod.starts.filter((started) => started === name).length;
        const counts = pod.reports.map((report) => reportedStatus(report, name)?.restartCount ?? 0);
        expect(counts).toEqual(counts.toSorted((x, y) => x - y));
        expect(counts.at(-1)).toBe(Math.max(runs - 1, 0));
        if (restartPolicy === 'Never' && !hasRule && name !== 'sidecar') expect(runs).toBeLessThan(2);
      }
      const phases = pod.reports.map(({ status }) => status?.phase).join(' ');
      expect(phases).not.toMatch(/Running Pending|(Failed|Succeeded) (Running|Pending)/);
    },
  );
  fc.assert(property, { seed: 29, numRuns: cases(5_000) });
});
