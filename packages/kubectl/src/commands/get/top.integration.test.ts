import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { runInProcess } from '@wherry/harness/run-in-process';
import { expect, test } from 'vitest';
import { kubectlCommands } from '../../command-list.ts';

const resources = [{ resource: 'pods' }];
const pod = (name: string) => ({
  metadata: { namespace: 'default', name },
  containers: [{ name: 'app', usage: { cpu: '1m', memory: '1Mi' } }],
});

/** Runs `top pod` against a server that lists several versions of the metrics API, and serves one. */
async function topPods(versions: object[], served: string, ...flags: string[]): Promise<string> {
  const kind = 'APIGroupDiscoveryList';
  const responses: Record<string, object> = {
    '/api': { kind },
    '/apis': { kind, items: [{ metadata: { name: 'metrics.k8s.io' }, versions }] },
    [`/apis/metrics.k8s.io/${served}/namespaces/default/pods`]: { items: [pod('here'), pod('there')] },
    '/api/v1/namespaces/default/pods?fieldSelector=spec.nodeName%3Done': { items: [pod('here')] },
  };
  await using server = createServer(({ url = '' }, response) => {
    response.writeHead(url in responses ? 200 : 404, { 'content-type': 'application/json' });
    response.end(JSON.stringify(responses[url]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const argv = ['top', 'pod', '--no-headers', `--server=http://127.0.0.1:${port}`, ...flags];
  const { out, err } = await runInProcess(kubectlCommands, argv, {
    folder: import.meta.dirname,
    env: { KUBECONFIG: 'none' },
  });
  return err + out.replaceAll(/ .*/g, '');
}

test('top uses v1 of the metrics API, and v1beta1 while v1 is missing or unavailable', async () => {
  const beta = { version: 'v1beta1', resources };
  expect(await topPods([{ version: 'v2', resources }, { version: 'v1', resources }, beta], 'v1')).toBe('here\nthere\n');
  expect(await topPods([beta], 'v1beta1')).toBe('here\nthere\n');
  expect(await topPods([{ version: 'v1', freshness: 'Stale' }, beta], 'v1beta1')).toBe('here\nthere\n');
});

test('top selects by fields that only pods have', async () => {
  expect(await topPods([{ version: 'v1', resources }], 'v1', '--field-selector=spec.nodeName=one')).toBe('here\n');
});
