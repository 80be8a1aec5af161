import { runDaemon, stringFlag } from '../index.ts';

/** A daemon for tests. The flag --end selects how it ends. SIGHUP ends its loading. */
runDaemon({
  name: 'test-daemon',
  description: 'ends as told',
  flags: { end: stringFlag('how', 'gracefully') },
  stopTimeoutMs: 300,
  loadsData: true,
  async run({ flags, log, signal, loaded }) {
    process.on('SIGHUP', () => loaded?.());
    log.info('running');
    if (flags.end === 'throw') throw new Error('boom');
    if (flags.end === 'reject') void Promise.reject(new Error('nobody listens'));
    const alive = setInterval(() => undefined, 1_000);
    await new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => {
        if (flags.end !== 'hang') resolve();
      });
    });
    clearInterval(alive);
  },
});
