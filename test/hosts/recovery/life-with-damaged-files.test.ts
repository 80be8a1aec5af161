// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { globSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { damages } from '../../harness/file-damage.ts';
import { outcomeOf } from '../../harness/host-files.ts';
import { pidOf } from '../../harness/hosts/daemons.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinLines } from '../../harness/hosts/join-lines.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

let hosts: Hosts;
let plane: Host;
let worker: Host;
let joinLine: string[];
beforeAll(async () => {
  hosts = await startHosts(2);
  [plane, worker] = hosts.all as [Host, Host];
  joinLine = [...joinLines(await plane.wherryOk(['init', ...plane.flags, '--upload-certs'])).worker, ...worker.flags];
  await worker.wherryOk(joinLine);
});
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

const filesOf = ({ home }: Host): string[] =>
  globSync('**', { cwd: home }).filter((file) => statSync(join(home, file), { throwIfNoEntry: false })?.isFile());
const unknownFiles = (host: Host): string[] => filesOf(host).filter((file) => outcomeOf(file) === undefined);

/** Damages the files in all three ways, in turn. */
function damage({ home }: Host, files: readonly string[]): void {
  for (const [index, file] of files.entries()) Object.values(damages)[index % 3]!(join(home, file));
}

/** Returns the files that can be lost together. ca.crt is copied from a kubeconfig, and the records from their copies. */
function replaceableFiles(host: Host): string[] {
  const outcomes = [
    'copied back',
    'issued again',
    'dispensable',
    'tested with the supervisor',
    'tested with the maintenance',
  ];
  return filesOf(host).filter(
    (file) => outcomes.includes(outcomeOf(file)!) && !/^(state\/copies|pki\/ca\.crt)/.test(file),
  );
}

const isHealthy = (host: Host): Promise<boolean> =>
  eventually(`${host.name} is healthy`, async () => (await host.wherry(['status'])).code === 0, 240_000);

test('the timer skips the maintenance of an unchanged host, until a file or an image is lost', async () => {
  for (const host of [plane, worker]) {
    const start = () => host.ok(['systemctl', 'start', host.unitOf('maintenance')]);
    const isSkipped = async (): Promise<void> => {
      await start();
      const record = host.read(join(host.home, 'run/maintenance.json'));
      await start();
      expect(host.read(join(host.home, 'run/maintenance.json'))).toBe(record);
    };
    await eventually(isSkipped);
    damage(host, ['kube-proxy.kubeconfig']);
    await eventually(isSkipped);
    expect(await host.logOf('maintenance')).toMatch(/kube-proxy.kubeconfig .* written again/);
    await host.ok(['docker', `--host=${host.runtimeEndpoint}`, 'rmi', '--force', 'wherry/cluster-dns:1']);
    await eventually(isSkipped);
    expect(await host.logOf('maintenance')).toContain('image wherry/cluster-dns:1 restored');
  }
});

test('the table of files is complete', () => {
  expect([plane, worker].flatMap(unknownFiles)).toEqual([]);
});

test('a control plane rebuilds its files after a boot', async () => {
  await plane.reboot(async () => {
    damage(plane, replaceableFiles(plane));
    await plane.startServices();
  });
  await isHealthy(plane);
  // The first backup and admin.kubeconfig need the API, so they would wait for the next run of the timer.
  await plane.wherryOk(['maintain']);
});

test('restart stops no daemon for a lost key, and its remedy brings the key back', async () => {
  const backup = join(plane.folder, 'backup');
  await plane.wherryOk(['backup', backup]);
  const pid = () => pidOf({ host: plane, name: 'apiserver' });
  const before = await pid();
  damage(plane, ['pki/sa.key', 'pki/ca.key', 'pki/etcd/ca.crt']);
  const { code, stderr } = await plane.wherry(['restart']);
  expect([code, await pid()]).toEqual([1, before]);
  await plane.ok(['sh', '-c', /with: (tar .*)/.exec(stderr)![1]!.replace('BACKUP', backup)]);
  expect(await plane.wherryOk(['maintain'])).toBe('');
});

test('a damaged store is refused, and a backup repairs it in place', async () => {
  await plane.wherryOk(['stop', 'apiserver']);
  damage(plane, globSync('state/apiserver/log/MANIFEST-*', { cwd: plane.home }));
  await plane.wherry(['restart', 'apiserver', '--timeout=1s']);
  await eventually('the remedy is named', async () =>
    /log\/MANIFEST.*restore --in-place/.test(await plane.logOf('apiserver')),
  );
  damage(plane, ['scheduler.kubeconfig']);
  await plane.wherryOk(['restore', '--in-place', join(plane.folder, 'backup')]);
});

test('certificates are renewed while the apiserver is down', async () => {
  await plane.wherryOk(['stop', 'apiserver']);
  expect((await worker.wherry(['certs', 'renew', 'all'])).stderr).toContain('does not work');
  expect(await plane.wherryOk(['certs', 'renew', 'apiserver', '--restart'])).toContain('was not ready before');
  await isHealthy(plane);
});

test('a worker rebuilds its files from the others', async () => {
  damage(worker, ['state/kubelet/pki/kubelet-client-current.pem', 'pki/ca.crt', 'kubelet.kubeconfig']);
  await worker.wherryOk(['maintain']);
  damage(worker, ['host.json', 'state/services/kubelet.json', 'kube-proxy.kubeconfig']);
  await worker.wherryOk(['restart']);
});

test.each([
  ['kubelet.kubeconfig', 'kube-proxy.kubeconfig'],
  ['host.json', 'state/copies/host.json'],
])('a worker without %s and %s joins again', async (...files) => {
  damage(worker, files);
  expect((await worker.wherry(['restart'])).stderr).toMatch(new RegExp(`${files[0]} is missing.*print-join-command`));
  await worker.wherryOk(joinLine);
  expect(await worker.wherryOk(['maintain'])).toBe('');
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));

test('reset works although all files are damaged', async () => {
  for (const host of [worker, plane]) {
    // The worker is like a host of a version that made no copies.
    if (host === worker) rmSync(join(host.home, 'state/copies'), { recursive: true });
    damage(host, [...replaceableFiles(host), 'pki/ca.crt']);
    await host.wherryOk(['reset', '--yes', `--container-runtime-endpoint=${host.runtimeEndpoint}`]);
    expect(replaceableFiles(host)).toEqual([]);
    expect((await host.run(['pgrep', '-f', `.mjs .*${host.home}`])).stdout).toBe('');
  }
});

test('up rebuilds its files, and down needs none of them', async () => {
  await worker.wherryOk(['up', '--no-demo', `--container-runtime-endpoint=${worker.runtimeEndpoint}`]);
  expect(unknownFiles(worker)).toEqual([]);
  await worker.kubectl(['create', 'configmap', 'kept']);
  damage(worker, replaceableFiles(worker));
  await worker.wherryOk(['up', '--no-demo']);
  await worker.kubectl(['get', 'configmap', 'kept']);
  damage(worker, [...replaceableFiles(worker), 'pki/ca.key']);
  await worker.wherryOk(['down']);
  expect(filesOf(worker)).toEqual([]);
  expect((await worker.run(['pgrep', '-f', `.mjs .*${worker.home}`])).stdout).toBe('');
});
