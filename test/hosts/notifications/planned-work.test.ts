// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { controlPort } from '../../harness/hosts/peers.ts';
import { changeTarball } from '../../harness/hosts/ssh-hosts.ts';
import { type Lab, startLab } from './lab.ts';

let lab: Lab;

beforeAll(async () => {
  // The checks are much more frequent than by default, so they see each step.
  lab = await startLab({ interval: '10s', delay: '90s' });
  await lab.deploy('web', 2);
  await lab.owner.kubectl(['create', 'service', 'clusterip', 'web', `--tcp=80:${controlPort}`]);
  await lab.owner.kubectl(['rollout', 'status', 'deployment/web']);
});
afterAll(() => lab?.[Symbol.asyncDispose]());

test('a rollout gives no message', async () => {
  await lab.owner.kubectl(['rollout', 'restart', 'deployment/web']);
  await lab.owner.kubectl(['rollout', 'status', 'deployment/web']);
  await lab.expectQuiet();
});

test('an upgrade gives no message, and the checks go on with the new version', async () => {
  await lab.apply({}, await changeTarball(lab.power.tarball, { build: '0123456789ab' }));
  for (const { name } of lab.hosts)
    expect(await lab.owner.ssh(name, 'systemctl cat wherry-notifications.service')).toContain('0123456789ab');
  await lab.expectQuiet();
});

test('hosts reboot gives no message, even if a host takes longer than the delay', async () => {
  await lab.apply({ delay: '30s' }, await changeTarball(lab.power.tarball, { build: '0123456789ab' }));
  expect(await lab.owner.reboot()).toMatchObject({ code: 0 });
  expect(lab.power.boots).toHaveLength(3);
  await lab.expectQuiet();
});

test('disable and reset leave no unit and no URL', async () => {
  await lab.owner.ssh('host1', 'sudo wherry notifications disable');
  await lab.owner.ssh('host3', 'sudo wherry reset --force');
  for (const name of ['host1', 'host3'])
    expect(await lab.owner.ssh(name, 'sudo find /etc /run /var/lib/ -maxdepth 4 -name "*notification*"')).toBe('');
});
