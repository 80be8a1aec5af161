// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { statSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { heartbeatTopic, type Lab, readShared, startLab, topic } from './lab.ts';

let lab: Lab;

beforeAll(async () => {
  lab = await startLab({ interval: '10s', delay: '30s', excludedNamespaces: ['sandbox'] });
});
afterAll(() => lab?.[Symbol.asyncDispose]());

const countHeartbeats = async () => (await lab.ntfy.read(heartbeatTopic)).length;

test('a test message arrives, and a healthy cluster calls only the heartbeat', async () => {
  expect(await lab.owner.ssh('host2', 'sudo wherry notifications test')).toContain('was delivered');
  expect(await lab.take(1)).toEqual(['test\nProblems of the cluster will be reported here.']);
  const before = await countHeartbeats();
  await eventually(async () => (await countHeartbeats()) > before);
  await lab.expectQuiet();
  expect(await lab.owner.ssh('host2', 'sudo wherry status')).toMatch(/notifications +ok +to ntfy, with a heartbeat/);
});

test('a crashing application is one message without its log, except in an excluded namespace', async () => {
  await lab.owner.kubectl(['create', 'namespace', 'sandbox']);
  const crash = {
    command: ['sh', '-c'],
    args: ['echo a line of the log; exit 3'],
    terminationMessagePolicy: 'FallbackToLogsOnError',
  };
  await lab.deploy('experiment', 1, crash, 'sandbox');
  await lab.deploy('shop', 3, crash);
  const [message] = await lab.take(1);
  expect(message).toMatch(/^1 new problem\nNamespace default: Container peer of Deployment shop exits with code 3\.\n/);
  expect(message).toContain('wherry why deployment/shop -n default');
  expect(message).not.toContain('a line of the log');
  await lab.deploy('shop', 3);
  expect(await lab.take(1)).toEqual(['all clear\nNo problem is left with Deployment default/shop.']);
  await lab.expectQuiet();
  await lab.owner.kubectl(['delete', 'namespace', 'sandbox']);
});

test('a failing off-site copy is one message without the output of its command', async () => {
  const copy = (script: string) =>
    writeFileSync(lab.hosts[1].virtual.pathOf('/etc/wherry/copy'), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  const backUp = () => lab.owner.ssh('host2', 'sudo wherry backup --scheduled');
  copy('echo cannot reach sftp://me:password@nas >&2; exit 1');
  await lab.owner.ssh('host2', 'sudo wherry settings set backup.command=/etc/wherry/copy');
  await expect(backUp()).rejects.toThrow('password@nas');
  const [message] = await lab.take(1);
  expect(message).toMatch(
    /^1 new problem\nOn host2, the last backup failed: .* \/etc\/wherry\/copy failed\n.*wherry backup --scheduled/,
  );
  copy('exit 0');
  await backUp();
  expect(await lab.take(1)).toEqual(['all clear\nNo problem is left with backups on host2.']);
  await lab.expectQuiet();
});

test('another control plane reports the power cut of the one that sends the messages', async () => {
  const name = await readShared(lab.owner, 'reporter');
  const host = lab.hosts.find((one) => one.name === name)!;
  lab.power.keepOff(host);
  await host.powerOff();
  const [message] = await lab.take(1);
  expect(message).toMatch(new RegExp(`^1 new problem\n[^]*The apiserver on ${name} is not ready`));
  lab.power.letBoot(host);
  expect(await lab.take(1)).toEqual([`all clear\nNo problem is left with Node ${name}.`]);
  await lab.expectQuiet();
});

test('the last host reports the power cut of two, and calls no heartbeat', async () => {
  const lost = lab.hosts.slice(0, 2);
  for (const host of lost) lab.power.keepOff(host);
  await Promise.all(lost.map((host) => host.powerOff()));
  const heartbeats = await countHeartbeats();
  const [message] = await lab.take(1);
  expect(message).toMatch(/^1 new problem\nSeen from host3, the store has no majority, .*host1[^]*wherry recover/);
  // A check may have been about to end.
  expect(await countHeartbeats()).toBeLessThanOrEqual(heartbeats + 1);
  for (const host of lost) lab.power.letBoot(host);
  expect(await lab.take(1)).toEqual(['all clear\nNo problem is left with the cluster.']);
  await lab.expectQuiet();
});

test('only root can read the URLs, and they are in no log, unit or object', async () => {
  const secrets = new RegExp(`${topic}|${heartbeatTopic}`);
  for (const host of lab.hosts) {
    expect(statSync(host.virtual.pathOf('/etc/wherry/notifications.json')).mode & 0o777).toBe(0o600);
    const logs = 'journalctl --all; cat /var/log/sudo.log /etc/systemd/system/wherry-* /run/wherry/*.json';
    expect(await host.ok(['sh', '-ec', logs])).not.toMatch(secrets);
  }
  expect(await lab.owner.kubectl(['get', 'configmaps,nodes,events', '-A', '--output=json'])).not.toMatch(secrets);
  expect(await lab.apply({})).not.toMatch(secrets);
  await expect(lab.owner.ssh('host1', 'wherry notifications disable')).rejects.toThrow('root');
});
