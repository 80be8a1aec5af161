import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { events } from '@wherry/api';
import { commonFlags, createLogger, Health, parseFlags, versionInfo } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { writeKubeconfig } from '@wherry/harness/control-plane/write-kubeconfig';
import { eventually } from '@wherry/harness/wait';
import { expect, onTestFinished, test, vi } from 'vitest';
import { proxyFlags } from '../flags.ts';
import { findMode } from './modes.ts';
import { runProxy } from './run-proxy.ts';

// kube-proxy sets sysctls and removes the rules of other modes, so it needs the network of a sandbox.
test.runIf(process.env['WHERRY_SANDBOX'])('kube-proxy warns of the mode ipvs when it starts in it', async () => {
  const api = await startTestApiserver();
  onTestFinished(() => api.close());
  using folder = mkdtempDisposableSync(join(tmpdir(), 'run-proxy-'));
  const kubeconfig = await writeKubeconfig(join(folder.path, 'kubeconfig'), await api.configFor('system:kube-proxy'));
  // Not every kernel has IPVS.
  using _open = vi.spyOn(findMode('ipvs'), 'open').mockImplementation((...args) => findMode('none').open(...args));
  const program = { name: 'kube-proxy', description: '', version: '' };
  const flags = await parseFlags(program, { ...proxyFlags, ...commonFlags }, [
    `--kubeconfig=${kubeconfig}`,
    '--proxy-mode=ipvs',
    '--conntrack-max-per-core=0',
    '--healthz-bind-address=',
    '--metrics-bind-address=',
  ]);
  const log = createLogger('test');
  log.level = 'silent';
  const stop = new AbortController();
  const context = { flags, log, health: new Health(), metrics: new Registry(), version: versionInfo };
  const running = runProxy({ ...context, signal: stop.signal });
  const warned = eventually(async () => {
    const { items } = await api.client.resource(events).list({ namespace: 'default' });
    expect(items).toMatchObject([{ reason: 'IPVSDeprecation' }]);
  });
  await Promise.all([running, warned.finally(() => stop.abort())]);
});
