// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { existsSync, globSync, mkdtempSync, realpathSync, renameSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMountTable } from '@wherry/host';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { HttpLoad } from '../../harness/hosts/load.ts';
import { down } from '../../harness/hosts/one-host.ts';
import { Agent } from '../../harness/hosts/peers.ts';
import { kubectl as program, wherry } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { itKeepsThePromises, type Upgraded } from './promises.ts';
import { changes, type Kubectl, recordAll } from './recorded.ts';
import { releasedVersion, startWithRetries } from '../../harness/released.ts';
import { startRestored } from './restored.ts';
import { deploy, observe, observeSettled } from './user-cluster.ts';

const upTimeoutMs = 280_000;

const released = releasedVersion();
const folder = mkdtempSync(join(tmpdir(), 'wherry-upgrade-'));
const backup = join(folder, 'backup');
let upgraded: Upgraded;
beforeAll(async () => {
  const { env, root } = released;
  await startWithRetries(() => ok(join(root, 'scripts/up'), ['--no-demo'], { env, timeoutMs: upTimeoutMs }));
  const kubectl = kubectlWith('/etc/wherry/admin.kubeconfig');
  await loadPeerImage([{ runtimeEndpoint: 'unix:///var/run/docker.sock' }]);
  await deploy(kubectl);
  const before = await observe(kubectl);
  await kubectl(['create', 'configmap', 'made-before', '--namespace=kept']);
  await ok(released.wherry, ['etcd', 'snapshot', 'save', backup], { env });

  const address = await kubectl(['get', 'service', 'web', '--namespace=kept', '--output=jsonpath={.spec.clusterIP}']);
  await using agent = await Agent.on({ name: 'host', home: join(folder, 'agent'), enter: [] });
  await using client = new HttpLoad(agent, `http://${address}/`).start();
  // The command in docs/versions.md.
  expect(await ok(wherry, ['upgrade'], { timeoutMs: upTimeoutMs })).toMatch(
    new RegExp(`${released.name.source} -> \\d`),
  );
  await client.stop();
  console.log(`upgraded: the Service was at most ${client.longestGapMs.toFixed(0)} ms without an answer`);
  upgraded = { kubectl, before, after: await observeSettled(kubectl, before), clients: [client] };
});
afterAll(() => down());

function kubectlWith(kubeconfig: string): Kubectl {
  const env = { KUBECONFIG: kubeconfig, HOME: folder };
  return (args, options) => ok(program, [...args], { ...options, env });
}

itKeepsThePromises(() => upgraded);

test('/var/lib/kubelet leads to the volumes of the running pods, which are shared and mounted once', async () => {
  expect(realpathSync('/var/lib/kubelet')).toBe('/var/lib/wherry/kubelet');
  const uid = await upgraded.kubectl(['get', 'pod', 'log-1', '--namespace=kept', '--output=jsonpath={.metadata.uid}']);
  const folder = `/var/lib/wherry/kubelet/pods/${uid}`;
  // The only mount is the volume with the token, which the released kubelet has made.
  expect(readMountTable().filter(({ path }) => path.startsWith(folder))).toMatchObject([{ isShared: true }]);
  await upgraded.kubectl(['delete', 'pod', 'log-1', '--namespace=kept']);
  await eventually('the folder of the pod is removed', async () => !existsSync(folder));
});

test('host.json has replaced the older records', () => {
  const records = globSync('/{etc/wherry,var/lib/wherry{,/copies}}/{host,settings,runtime}.json');
  expect(records.toSorted()).toEqual(['/etc/wherry/host.json', '/var/lib/wherry/copies/host.json']);
});

test('a backup of the released version can be restored', async () => {
  await using restored = await startRestored(backup, join(folder, 'restored'));
  const objects = await recordAll(kubectlWith(restored.kubeconfig));
  // The apiserver that serves the backup writes its own address and certificates into these objects.
  const own = ['kubernetes', 'extension-apiserver-authentication'];
  const others = upgraded.before.objects.filter(({ metadata }) => !own.includes(metadata.name));
  expect(changes(others, objects)).toEqual([]);
});

test('the cluster does not start empty when its disk is missing', async () => {
  await ok(wherry, ['down', '--keep-data']);
  renameSync('/var/lib/wherry', '/var/lib/wherry.away');
  const result = await run(wherry, ['up', '--no-demo']);
  renameSync('/var/lib/wherry.away', '/var/lib/wherry');
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('has had a store') });
});
