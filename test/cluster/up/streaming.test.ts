import { once } from 'node:events';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { beforeAll, describe, expect, test } from 'vitest';
import { get } from '../../harness/hosts/one-host.ts';
import { kubectl, kubectls } from '../../harness/programs.ts';
import { ok, run, start } from '../../harness/run.ts';
import type { Pod } from '../../harness/hosts/scene.ts';
import { eventually } from '../../harness/wait.ts';

const hello = /^Hello from Wherry, pod demo-/;

let pod: string;

beforeAll(async () => {
  const { items } = await get<{ items: Pod[] }>('pods', '-l', 'app=demo');
  pod = items[0]!.metadata.name;
});

async function fetchText(url: string): Promise<string> {
  const answer = await fetch(url, { signal: AbortSignal.timeout(5_000) });
  return answer.text();
}

/** The oldest kubectl uses SPDY, the others WebSockets. */
describe.each(kubectls)('$name', ({ path }) => {
  test('runs a command with its input, error output and exit code', async () => {
    const input = 'a line of input\n'.repeat(50_000);
    const script =
      'process.stdin.pipe(process.stdout); process.stdin.on("end", () => { console.error("done"); process.exitCode = 3; })';
    const result = await run(path, ['exec', '-i', pod, '--', 'node', '-e', script], { input });
    expect(result.code).toBe(3);
    expect(result.stdout === input).toBe(true);
    expect(result.stderr).toContain('done\n');
  });

  test('forwards a port to a pod of a service', async () => {
    const forward = start(path, ['port-forward', 'service/demo', ':80']);
    try {
      const port = await eventually('a port', () => forward.output().match(/127\.0\.0\.1:(\d+)/)?.[1] ?? false);
      const said = await Promise.all([1, 2, 3].map(() => fetchText(`http://127.0.0.1:${port}/`)));
      for (const text of said) expect(text).toMatch(hello);
    } finally {
      forward.child.kill('SIGINT');
      await forward.exited;
    }
  });

  test('reaches pods and services through the proxy of the apiserver, and through that of kubectl', async () => {
    const service = '/api/v1/namespaces/default/services/http:demo:80/proxy/';
    expect(await ok(path, ['get', '--raw', service])).toMatch(hello);
    expect(await ok(path, ['get', '--raw', `/api/v1/namespaces/default/pods/${pod}:8080/proxy/`])).toMatch(hello);
    const proxy = start(path, ['proxy', '--port=0']);
    try {
      const at = await eventually('an address', () => proxy.output().match(/127\.0\.0\.1:\d+/)?.[0] ?? false);
      expect(await fetchText(`http://${at}${service}`)).toMatch(hello);
      expect(await fetchText(`http://${at}/api/v1/namespaces/default/pods/${pod}`)).toMatch(/"kind": ?"Pod"/);
    } finally {
      proxy.child.kill('SIGINT');
      await proxy.exited;
    }
  });

  test('reads logs with a limit', async () => {
    expect((await ok(path, ['logs', pod, '--limit-bytes=3'])).length).toBeLessThanOrEqual(3);
    const { code, stderr } = await run(path, ['logs', pod, '--previous']);
    expect(code).toBe(1);
    expect(stderr).toContain('previous terminated container');
  });
});

test('the kubelet of a node can be reached through the apiserver', async () => {
  const { items } = await get<{ items: { metadata: { name: string } }[] }>('nodes');
  const node = items[0]!.metadata.name;
  expect(await ok(kubectl, ['get', '--raw', `/api/v1/nodes/${node}/proxy/healthz`])).toBe('ok');
  expect(await ok(kubectl, ['get', '--raw', `/api/v1/nodes/${node}/proxy/stats/summary`])).toContain('"nodeName"');
});

/** As upstream's conformance tests for WebSockets, with the oldest protocols. */
test('commands and logs work over plain WebSockets', async () => {
  await using client = new RestClient(loadKubeconfig({ path: '/etc/wherry/admin.kubeconfig' }).config);
  const base = `/api/v1/namespaces/default/pods/${pod}`;
  const messages = async (path: string, query: Record<string, string | string[]>, protocol: string) => {
    const socket = await client.webSocket(`${base}/${path}`, query, [protocol]);
    const got: Buffer[] = [];
    socket.on('message', (data: Buffer) => got.push(data));
    await once(socket, 'close');
    expect(socket.protocol).toBe(protocol);
    return got;
  };
  const command = ['sh', '-c', 'echo remote execution test'];
  const said = await messages('exec', { command, stdout: '1', stderr: '1', container: 'web' }, 'channel.k8s.io');
  const stdout = said.filter((data) => data[0] === 1).map((data) => data.subarray(1).toString());
  expect(stdout.join('')).toBe('remote execution test\n');
  const log = await messages('log', { container: 'web' }, 'binary.k8s.io');
  expect(Buffer.concat(log).toString()).toBe(await ok(kubectl, ['logs', pod]));
});
