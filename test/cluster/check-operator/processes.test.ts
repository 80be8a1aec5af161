import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../harness/free-port.ts';
import { run, start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { check, commandLine, fixture, folderWith, operator } from './subjects.ts';

test.each([
  ['command', 'SIGINT'],
  ['command', 'SIGTERM'],
  ['command', 'SIGKILL'],
  ['checker', 'SIGKILL'],
  ['operator', 'SIGKILL'],
] as const)('no process and no file is left when the %s gets %s', async (target, signal) => {
  const [file, temporary] = [join(folderWith(), 'pids'), folderWith()];
  const script = `trap '' TERM INT; env -i sleep 1000 & child=$!; setsid sh -c "echo $PPID $$ $child \\$\\$ > ${file}; exec sleep 1000" & wait`;
  const command = start(process.execPath, commandLine(['--patience=5m'], ['sh', '-c', script]), { TMPDIR: temporary });
  onTestFinished(() => void command.child.kill());
  const pids = await eventually(() => /^(\d+) (\d+) (\d+) (\d+)\n/.exec(readFileSync(file, 'utf8'))!.slice(1));
  const living = async () => (await run('ps', ['-o', 'stat=', '-p', pids.join()])).stdout.match(/^[^Z\n]/gm) ?? [];
  const folders = () => readdirSync(temporary).filter((name) => name.startsWith('wherry-check-'));
  expect([(await living()).length, folders().length]).toEqual([4, 1]);
  process.kill(Number({ command: command.child.pid, checker: pids[0], operator: pids[1] }[target]), signal);
  expect(await command.exited).not.toBe(0);
  await eventually(async () => expect([...(await living()), ...folders()]).toEqual([]));
});

test('--exit-on-stdin-close ends the check and the operator at the end of the input', async () => {
  const file = join(folderWith(), 'pid');
  const operator = ['sh', '-c', `echo $$ > ${file}; exec sleep 1000`];
  const command = start(process.execPath, commandLine(['--patience=5m', '--exit-on-stdin-close'], operator));
  onTestFinished(() => void command.child.kill());
  const pid = await eventually(() => /^(\d+)\n/.exec(readFileSync(file, 'utf8'))![1]!);
  command.child.stdin!.end();
  expect(await command.exited).toBe(1);
  await eventually(() => expect(command.output()).toContain('standard input was closed before the check had ended'));
  await eventually(() => expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH'));
});

test('the operator inherits nothing that leads to another cluster', async () => {
  const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBECONFIG: 'mine', TOKEN: 'secret', WANTED: 'yes' };
  const script = 'echo "[$KUBERNETES_SERVICE_HOST$TOKEN$(ls -A ~)] $WANTED $GIVEN"; grep server: "$KUBECONFIG"';
  const { stderr } = await run(
    process.execPath,
    commandLine(['--env=WANTED', '--env=GIVEN=a={port}'], ['sh', '-c', script]),
    { env },
  );
  expect(stderr).toMatch(/\[\] yes a=\d+\n +server: https:\/\/127.0.0.1:\d+\n$/);
});

test.each([true, false])('plans run one at a time only with a fixed port (%s)', async (isFixed) => {
  const { code, stderr } = await check(
    ['--plan=kill', '--parallel=2'],
    operator('orders', `--port=${isFixed ? await freePort() : '{port}'}`),
  );
  expect([code, stderr.includes('one at a time')]).toEqual([0, isFixed]);
});

const checkWidgets = (port: number, argument: string) =>
  check(
    ['--plan=kill', '--repeat=2', '--parallel=2', `--webhook-port=${port}`, '-f', fixture('widgets-install.yaml')],
    operator('webhook', argument),
    fixture('widgets'),
  );

test.each([true, false])('admission and conversion webhooks work (fixed port: %s)', async (isFixed) => {
  const port = await freePort();
  const { stdout, stderr } = await checkWidgets(port, isFixed ? String(port) : '{webhook-port}');
  expect(stdout, stderr).toContain('Plans: 2 passed, 0 with a finding, 0 undecided.');
  expect(stderr).toContain('the service account system/manager');
  expect(stderr.includes('one at a time')).toBe(isFixed);
});

test('a webhook port that is wrong or in use is reported', async () => {
  const port = await freePort();
  expect((await checkWidgets(port, '{port}')).stderr).toContain(`does not listen on 127.0.0.1:${port}`);
  await using other = createServer().listen(port, '127.0.0.1');
  await once(other, 'listening');
  expect((await checkWidgets(port, String(port))).stderr).toContain(`the webhook port ${port} is not available`);
});

test("the cleanup does not depend on the caller's PATH", async () => {
  const env = { TMPDIR: folderWith(), PATH: folderWith() };
  const { stderr } = await run(process.execPath, commandLine([], ['/bin/sh', '-c', 'exit 7']), { env });
  expect(stderr).toContain('exited with code 7');
  expect(readdirSync(env.TMPDIR).filter((name) => name.startsWith('wherry-check-'))).toEqual([]);
});
