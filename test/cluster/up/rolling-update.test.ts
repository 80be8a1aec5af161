import { readFileSync } from 'node:fs';
import http from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, test } from 'vitest';
import { enterNamespace, get } from '../../harness/hosts/one-host.ts';
import { checkoutRoot, kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const clientCount = 4;

beforeAll(() => enterNamespace('rolling-update'));
beforeAll(async () => {
  const input = readFileSync(`${checkoutRoot}deploy/demo/demo.yaml`, 'utf8').replace(', nodePort: 30080', '');
  await ok(kubectl, ['apply', '-f-'], { input });
  await ok(kubectl, ['rollout', 'status', 'deployment/demo', '--timeout=110s']);
});

interface Load {
  answered: Map<string, number>;
  failures: string[];
  stop(): Promise<void>;
}

/** Runs clients that send the next request after each response, always over a new connection. */
function load(host: string): Load {
  const answered = new Map<string, number>();
  const failures: string[] = [];
  let running = true;
  const ask = (): Promise<string> =>
    new Promise((resolve, reject) => {
      const request = http.get({ host, port: 80, agent: false, timeout: 10_000 }, (response) => {
        let text = '';
        response.on('data', (data: Buffer) => (text += data.toString()));
        response.on('end', () =>
          response.statusCode === 200 ? resolve(text) : reject(new Error(`status ${response.statusCode}`)),
        );
        response.on('error', reject);
      });
      request.on('timeout', () => request.destroy(new Error('timeout')));
      request.on('error', reject);
    });
  const client = async (): Promise<void> => {
    while (running) {
      try {
        const message = (await ask()).split(',')[0]!;
        answered.set(message, (answered.get(message) ?? 0) + 1);
      } catch (error) {
        failures.push(String(error));
      }
      await sleep(5);
    }
  };
  const clients = Array.from({ length: clientCount }, client);
  return {
    answered,
    failures,
    stop: async () => {
      running = false;
      await Promise.all(clients);
    },
  };
}

interface Deployment {
  spec: { template: unknown };
}

describe('a rolling update under constant load on the cluster IP', () => {
  test('loses no request, and neither does the rollback, which restores the old template', async () => {
    const before = await get<Deployment>('deployment', 'demo');
    const clusterIp = await ok(kubectl, ['get', 'svc', 'demo', '-o', 'jsonpath={.spec.clusterIP}']);
    await eventually('the Service answers', () =>
      fetch(`http://${clusterIp}`, { method: 'HEAD', signal: AbortSignal.timeout(2_000) }),
    );
    const traffic = load(clusterIp);
    await ok(kubectl, ['set', 'env', 'deployment/demo', 'MESSAGE=second']);
    await ok(kubectl, ['rollout', 'status', 'deployment/demo', '--timeout=120s']);
    await ok(kubectl, ['rollout', 'undo', 'deployment/demo']);
    await ok(kubectl, ['rollout', 'status', 'deployment/demo', '--timeout=120s']);
    await traffic.stop();
    expect(traffic.failures).toEqual([]);
    expect(traffic.answered.get('second')).toBeGreaterThan(0);
    expect(traffic.answered.get('Hello from Wherry')).toBeGreaterThan(0);
    expect((await get<Deployment>('deployment', 'demo')).spec.template).toEqual(before.spec.template);
  });
});
