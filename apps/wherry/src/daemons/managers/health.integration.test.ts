import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Health, serveHealth } from '@wherry/daemon';
import { expect, onTestFinished, test } from 'vitest';
import type { DaemonManager } from './daemon-manager.ts';
import { type HealthLimits, healthProblem, waitUntilHealthy } from './health.ts';

const idleTimeoutMs = 50;

/** Waits for a daemon that runs a shell script, and is healthy after the given number of checks. */
async function waitFor(script: string, checks: number, limits: HealthLimits): Promise<void> {
  const child = spawn('sh', ['-c', `echo started; ${script}`]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  let seen = 0;
  await using server = createServer((_, response) => response.writeHead(++seen > checks ? 200 : 503).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const health = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, path: '/healthz' };
  const daemons: Pick<DaemonManager, 'list' | 'logTail'> = {
    list: async () => [{ name: 'kubelet', state: 'running', pid: child.pid, restarts: 0, command: [], health }],
    logTail: async () => 'the log',
  };
  await waitUntilHealthy(daemons, { name: 'kubelet', health }, limits);
}

test('the time in which a daemon is busy does not count', async () => {
  await expect(waitFor('while :; do :; done', 10, { idleTimeoutMs })).resolves.toBeUndefined();
});

test('the wait for an idle daemon ends with its problem and its log', async () => {
  await expect(waitFor('read line', Infinity, { idleTimeoutMs })).rejects.toThrow(
    /^kubelet is not healthy after \d+ s: \/healthz returned status 503; last lines of its log:\nthe log$/,
  );
});

test('the wait for a daemon that stays busy has a limit too', async () => {
  await expect(waitFor('while :; do :; done', Infinity, { timeoutMs: 100 })).rejects.toThrow('is not healthy after');
});

test('the problem of a daemon has the reason of the failed check', async () => {
  const health = new Health();
  health.addCheck('cluster', () => 'it is another cluster');
  await using server = await serveHealth({ host: '127.0.0.1', port: 0, health });
  expect(await healthProblem({ url: `http://127.0.0.1:${server.port}`, path: '/healthz' })).toBe(
    '/healthz returned status 500: it is another cluster',
  );
});
