import type { Container, Probe } from '@wherry/api';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ObservedContainer } from '../pod/state/observed-pod.ts';
import { Prober } from './prober.ts';

const dayMs = 86_400_000;
beforeEach(() => void vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const failing = (more: Probe = {}): Probe => ({ periodSeconds: 1, failureThreshold: 1, ...more });

function startProbes(
  probes: Partial<Container>,
  run: (probe: Probe) => boolean = () => false,
  reported = { started: true, ready: true },
) {
  const runs: string[] = [];
  const events: string[] = [];
  const prober = new Prober(async (_, probe) => ({ ok: run(probe), message: '' }), {
    changed: () => undefined,
    warn: (_, reason, message) => events.push(`${reason}: ${message}`),
    finished: (_, kind) => runs.push(kind),
  });
  const container = { name: 'c', ...probes };
  const pod = { metadata: { name: 'p', uid: 'u' }, spec: { containers: [container] } };
  prober.ensure({ pod, container, instance: { id: 'id', startedAtMs: 0 } as ObservedContainer, ip: '' }, 0, reported);
  return { prober, runs, events };
}

const newContainer = { started: false, ready: false };

test('a probe that cannot be carried out changes no result, and runs again', async () => {
  const run = vi.fn((): boolean => {
    throw new Error('no runtime');
  });
  const { prober, events } = startProbes({ readinessProbe: failing(), livenessProbe: failing() }, run);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(prober.verdict('id')).toEqual({ started: true, ready: true, failed: undefined });
  expect(events).toContain('Unhealthy: Liveness probe errored and resulted in unknown state: no runtime');
  run.mockReturnValue(false);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(prober.verdict('id')).toEqual({ started: true, ready: false, failed: 'liveness' });
});

test('a container that has started but is not ready gets no startup probe from a new kubelet', async () => {
  const probes = { startupProbe: failing(), readinessProbe: failing() };
  const { prober } = startProbes(probes, () => false, { started: true, ready: false });
  expect(prober.verdict('id')?.ready).toBe(false);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(prober.verdict('id')).toEqual({ started: true, ready: false, failed: undefined });
});

test('a probe waits for the startup probe and for its own initial delay', async () => {
  const probes = {
    startupProbe: { initialDelaySeconds: 5 },
    readinessProbe: { periodSeconds: 100 },
    livenessProbe: { initialDelaySeconds: 60 },
  };
  const { runs } = startProbes(probes, () => true, newContainer);
  await vi.advanceTimersByTimeAsync(59_000);
  expect(runs).toEqual(['startup', 'readiness']);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(runs).toEqual(['startup', 'readiness', 'liveness']);
});

test('the command of a probe gets the values of variables from the spec', async () => {
  const run = vi.fn(() => true);
  const livenessProbe = { exec: { command: ['check', '$(PORT)', '$(date)'] } };
  startProbes({ env: [{ name: 'PORT', value: '80' }], livenessProbe }, run);
  await vi.advanceTimersByTimeAsync(1);
  expect(run).toHaveBeenCalledWith({ exec: { command: ['check', '80', '$(date)'] } });
});

test('a container that is being stopped keeps only its readiness probe', async () => {
  const { prober, runs } = startProbes({ readinessProbe: failing(), livenessProbe: failing() });
  prober.keepReadinessOnly('id');
  await vi.advanceTimersByTimeAsync(1_500);
  expect(runs).toEqual(['readiness', 'readiness']);
  expect(prober.verdict('id')).toEqual({ started: true, ready: false, failed: undefined });
});

test('a period and an initial delay can be longer than a timer', async () => {
  const seconds = (60 * dayMs) / 1000;
  const { runs } = startProbes({
    readinessProbe: failing({ periodSeconds: seconds }),
    livenessProbe: failing({ initialDelaySeconds: seconds }),
  });
  await vi.advanceTimersByTimeAsync(100);
  expect(runs).toEqual(['readiness']);
  await vi.advanceTimersByTimeAsync(59 * dayMs);
  expect(runs).toEqual(['readiness']);
  await vi.advanceTimersByTimeAsync(2 * dayMs);
  expect(runs.toSorted()).toEqual(['liveness', 'readiness', 'readiness']);
});

test.each([
  { name: 'successful requests', probe: { httpGet: { port: 80 } }, ok: true, wakeUps: 1 },
  { name: 'failing requests', probe: { httpGet: { port: 80 } }, ok: false, wakeUps: 20 },
  { name: 'commands', probe: { exec: { command: ['true'] } }, ok: true, wakeUps: 20 },
])('20 probes that are $name need $wakeUps wake-ups in each period', async ({ probe, ok, wakeUps }) => {
  let timesMs: number[] = [];
  for (let count = 0; count < 20; count++) {
    startProbes({ readinessProbe: { ...probe, periodSeconds: 1 } }, () => {
      timesMs.push(performance.now());
      return ok;
    });
    await vi.advanceTimersByTimeAsync(47);
  }
  await vi.advanceTimersByTimeAsync(10_000);
  timesMs = [];
  await vi.advanceTimersByTimeAsync(1_000);
  expect(timesMs).toHaveLength(20);
  expect(new Set(timesMs).size).toBe(wakeUps);
});
