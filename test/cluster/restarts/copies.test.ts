import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** Tests `wherry up --control-planes 3` with pods on a real Docker engine. */
let home: string;
beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wherry-ha-pods-'));
  await up('--control-planes=3');
});
afterAll(async () => {
  await command('down');
  rmSync(home, { recursive: true, force: true });
});

const command = (...args: string[]): Promise<string> =>
  ok(wherry, [...args, `--home=${home}`], { env: { HOME: home }, timeoutMs: 280_000 });
const up = (...flags: string[]): Promise<string> => command('up', ...flags);
const pidOf = (name: string): number => Number(readFileSync(join(home, 'run', `${name}.pid`), 'utf8'));

test('another copy takes over when the leading controller-manager or scheduler is killed', async () => {
  for (const [lease, daemon] of [
    ['kube-controller-manager', 'controller-manager'],
    ['kube-scheduler', 'scheduler'],
  ] as const) {
    const kubeconfig = `--kubeconfig=${join(home, 'admin.kubeconfig')}`;
    const holder = () =>
      ok(wherry, ['get', 'lease', lease, '-n', 'kube-system', '-o', 'jsonpath={.spec.holderIdentity}', kubeconfig]);
    const before = await holder();
    // The Lease does not show which copy is the leader. It is the one after whose death the holder changes.
    for (const name of [daemon, `${daemon}-2`]) {
      process.kill(pidOf(name), 'SIGKILL');
      await eventually('the copy was restarted', async () => {
        await up('--no-demo');
      });
      if ((await holder()) !== before) break;
    }
    await eventually('the holder has changed', async () => (await holder()) !== before);
    const name = `after-${daemon}`;
    await ok(wherry, ['create', 'deployment', name, '--image=wherry/demo:1', kubeconfig]);
    const policy = '{"spec":{"template":{"spec":{"containers":[{"name":"demo","imagePullPolicy":"Never"}]}}}}';
    await ok(wherry, ['patch', 'deployment', name, '-p', policy, kubeconfig]);
    await ok(wherry, ['rollout', 'status', `deployment/${name}`, '--timeout=90s', kubeconfig]);
    await ok(wherry, ['delete', `deployment/${name}`, kubeconfig]);
  }
});
