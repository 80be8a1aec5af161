import type { ContainerStatus, PodStatus } from '@wherry/api';
import { Registry } from '@wherry/daemon/metrics';
import { expect, test } from 'vitest';
import { registerTerminations } from './termination-metrics.ts';

const ended = (containerID: string) => ({ terminated: { containerID, exitCode: 137, reason: 'OOMKilled' } });

test('each end in a crash loop is counted once, even if no status has it as the current state', async () => {
  const registry = new Registry();
  const count = registerTerminations(registry);
  const steps: Partial<ContainerStatus>[] = [
    { state: { running: {} } },
    { state: { running: {} }, lastState: ended('first') },
    { state: ended('second'), lastState: ended('first') },
    { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: ended('second') },
  ];
  let before: PodStatus | undefined;
  for (const step of steps) {
    const status = { initContainerStatuses: [{ name: 'main', ...step } as ContainerStatus] };
    count(before, status);
    before = status;
  }
  expect(await registry.metrics()).toContain('{container_type="init_container",exit_code="137",reason="OOMKilled"} 2');
});
