import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkoutRoot, programPath } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';

// Runs the scripts of docs/stock-clients.md.
describe.each([
  ["Debian's client", '/usr/bin/python3'],
  ['the client from PyPI', programPath('python-client-37.0.3/bin/python')],
])('%s', (_, program) => {
  let plane: ControlPlane;
  beforeAll(async () => {
    plane = await startControlPlane();
  });
  afterAll(() => plane?.stop());

  const python = (script: string): Promise<string> =>
    ok(program, [`${checkoutRoot}docs/python/${script}`], { env: { KUBECONFIG: plane.kubeconfig } });

  test('an nginx pod is created from a dict, and listed without an address', async () => {
    expect(await python('create_nginx_pod.py')).toMatch(/^Pod created\. name=nginx phase=Pending uid=[0-9a-f-]{36}\n$/);
    expect(await python('list_pods.py')).toBe('Listing pods with their IPs:\nNone\tdefault\tnginx\n');
  });

  test('the dynamic client finds a kind with discovery, and its watch receives all changes', async () => {
    expect(await python('watch_config_maps.py')).toBe(
      ['ADDED dynamic-1 1', 'ADDED dynamic-2 2', 'MODIFIED dynamic-1 one', 'DELETED dynamic-2 2', ''].join('\n'),
    );
  });
});
