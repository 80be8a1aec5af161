import { Informer } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Announcer } from './announcer.ts';

test('Leases are watched only while there are addresses', async () => {
  const api = await startTestApiserver();
  // This node cannot serve the address, so no interface changes.
  const some = new Map([['192.0.2.1', false]]);
  const none = new Map<string, boolean>();
  let addresses = none;
  const options = { client: api.client, namespace: 'default', node: 'node', log: createLogger('test') };
  const announcer = new Announcer({ ...options, addresses: () => addresses });
  const stop = new AbortController();
  const running = announcer.run(stop.signal);
  onTestFinished(async () => {
    vi.restoreAllMocks();
    stop.abort();
    await running;
    await api.close();
  });
  const run = vi.spyOn(Informer.prototype, 'run');
  const countWatches = (): number => run.mock.settledResults.filter(({ type }) => type === 'incomplete').length;
  for (const next of [some, none, some, none]) {
    addresses = next;
    announcer.notify();
    await eventually(() => expect(countWatches()).toBe(next.size));
  }
});
