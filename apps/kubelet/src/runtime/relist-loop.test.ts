import { Health } from '@wherry/daemon';
import { expect, onTestFinished, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { runRelistLoop } from './relist-loop.ts';

test.each(['hangs', 'fails'])(
  'syncloop fails after five minutes in which the runtime %s, and recovers',
  async (fault) => {
    using now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const health = new Health();
    const answer = async () => (await health.answer('/healthz/syncloop'))?.body;
    const repaired = Promise.withResolvers<void>();
    const relist = vi.fn(() => (fault === 'hangs' ? repaired.promise : Promise.reject(new Error('down'))));
    void runRelistLoop(relist, { periodMs: 1, health, log: { warn: vi.fn() } }, stop.signal);

    now.mockReturnValue(300_000);
    await eventually(() => expect(relist).toHaveBeenCalled());
    expect(await answer()).toBe('ok');
    now.mockReturnValue(301_000);
    expect(await answer()).toContain('not listed for 301 s');

    relist.mockResolvedValue();
    repaired.resolve();
    await eventually(async () => expect(await answer()).toBe('ok'));
  },
);
