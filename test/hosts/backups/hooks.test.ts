// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { lastBackupOf } from '@wherry/api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { blockWith, readPage } from '../../harness/pages/markdown.ts';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { peerImage } from '../../harness/hosts/peers.ts';
import { kubectl, wherry } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { loadPostgresImage, postgresManifest } from '../../harness/hosts/postgres.ts';

const manual = readPage('docs/backup-and-restore.md');
/** This pre hook goes on when the test creates the file `go`. */
const waiting = 'until test -e go; do sleep 0.1; done; echo ready >> log';
let hosts: Hosts;
let plane: Host;
let worker: Host;
const volumes: Record<string, string> = {};

/** Runs commands as an owner types them. $V is the volume of the pod that has the name of the host. */
function on(host: Host, script: string, input = ''): Promise<string> {
  const env = {
    KUBECONFIG: '/etc/wherry/admin.kubeconfig',
    W: wherry,
    K: kubectl,
    F: hosts.folder,
    V: `/var/lib/wherry/local-path/${volumes[host.name]}`,
  };
  const functions = 'wherry() { "$W" "$@"; }; kubectl() { "$K" "$@"; }';
  return host.ok(['sh', '-ec', `${functions}; ${script}`], { env, input, timeoutMs: 280_000 });
}
const sql = (name: string, text: string) =>
  on(plane, `kubectl exec -i ${name}-0 -- psql -qAt -v ON_ERROR_STOP=1`, text);
const backUp = (host: Host, file = '$F/one') => on(host, `wherry backup --claim=default/${host.name} ${file} 2>&1`);
const expectLog = (host: Host, text: string) => eventually(async () => expect(await on(host, 'cat $V/log')).toBe(text));
const lastBackup = async (host: Host) =>
  lastBackupOf(JSON.parse(await on(plane, `kubectl get pv ${volumes[host.name]} -o json`)));

/** Gives the pod of a host two hooks that write to the file `log`, and waits until its kubelet has them. */
async function setHooks(host: Host, script: string, timeout = '2m'): Promise<void> {
  const annotations = {
    'pre.hook.backup.wherry.io/command': JSON.stringify(['sh', '-c', `echo pre >> log; ${script}`]),
    'pre.hook.backup.wherry.io/timeout': timeout,
    'post.hook.backup.wherry.io/command': JSON.stringify(['sh', '-c', 'echo post >> log']),
  };
  await on(plane, `kubectl patch pod ${host.name} -p "$(cat)"`, JSON.stringify({ metadata: { annotations } }));
  await eventually(async () => {
    const { items } = JSON.parse(await on(plane, `kubectl get --raw /api/v1/nodes/${host.name}/proxy/pods`));
    expect(items).toContainEqual(expect.objectContaining({ metadata: expect.objectContaining({ annotations }) }));
    expect(await on(host, 'ls /var/lib/wherry/kubelet/backup-hooks')).toBe('kubelet.sock\nvolumes.json\n');
  });
  await on(host, 'rm -f $V/log $V/go');
}

async function createPod({ name }: Host): Promise<void> {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const volumeMounts = [{ name, mountPath: '/data' }];
  const spec = {
    nodeSelector: { 'kubernetes.io/hostname': name },
    tolerations: [{ operator: 'Exists' }],
    containers: [{ name, image: peerImage, command: ['sleep', '3600'], workingDir: '/data', volumeMounts }],
    volumes: [{ name, persistentVolumeClaim: { claimName: name } }],
  };
  for (const object of [
    { kind: 'PersistentVolumeClaim', spec: claim },
    { kind: 'Pod', spec },
  ])
    await on(plane, 'kubectl create -f -', JSON.stringify({ apiVersion: 'v1', metadata: { name }, ...object }));
  await on(plane, `kubectl wait --for=condition=Ready pod/${name} --timeout=2m`);
  volumes[name] = await on(plane, `kubectl get pvc ${name} -o jsonpath={.spec.volumeName}`);
}

beforeAll(async () => {
  hosts = await startHosts(2);
  [plane, worker] = hosts.all as [Host, Host];
  await plane.useContainerd('containerd-2.1');
  process.env['PATH'] = plane.containerd?.path;
  await Promise.all([on(plane, `wherry init ${plane.flags.join(' ')}`), loadPostgresImage(worker)]);
  await on(worker, `${(await on(plane, 'wherry token create --print-join-command')).trim()} ${worker.flags.join(' ')}`);
  await loadPeerImage(hosts.all);
  await Promise.all(hosts.all.map(createPod));
});
afterAll(() => hosts?.[Symbol.asyncDispose]());

describe.each([
  ['a control plane with containerd', () => plane],
  ['a worker with Docker', () => worker],
])('on %s', (_, host) => {
  test('a volume is saved between the hooks, and its PersistentVolume names the file', async () => {
    await setHooks(host(), 'true');
    await backUp(host());
    expect(await on(host(), 'tar -xOf $F/one volumes | tar -xO ./log')).toBe('pre\n');
    await expectLog(host(), 'pre\npost\n');
    const expected = { file: `${hosts.folder}/one`, node: host().name };
    await eventually(async () => expect(await lastBackup(host())).toMatchObject(expected));
  });

  test('the post hook runs after a timeout', async () => {
    await setHooks(host(), waiting, '3s');
    await expect(backUp(host())).rejects.toThrow('timed out after 3s');
    await expectLog(host(), 'pre\npost\n');
  });
});

test.each(['INT', 'KILL'])(
  'the post hook runs after kill -%s of the backup, when the pre hook has ended',
  async (signal) => {
    await setHooks(worker, waiting);
    const backup = on(worker, 'echo $$ > $F/pid; exec $W backup --volumes $F/killed');
    const ended = expect(backup).rejects.toThrow();
    await expectLog(worker, 'pre\n');
    await on(worker, `kill -${signal} $(cat $F/pid)`);
    await ended;
    await expect(backUp(worker)).rejects.toThrow('the hooks of another backup have not ended');
    await on(worker, 'touch $V/go');
    await expectLog(worker, 'pre\nready\npost\n');
  },
);

test('the post hook runs after the disk of the backup has become full', async () => {
  await setHooks(worker, 'true');
  await on(worker, 'mkdir $F/small; mount -t tmpfs -o size=30m none $F/small; head -c 40M /dev/urandom > $V/large');
  await expect(backUp(worker, '$F/small/file')).rejects.toThrow(/too full|no space left/);
  await expectLog(worker, 'pre\npost\n');
  await on(worker, 'umount $F/small; rm $V/large');
});

test('the post hook runs after kill -9 of the kubelet', async () => {
  await setHooks(worker, waiting, '15s');
  const ended = expect(backUp(worker)).rejects.toThrow('the kubelet is not available');
  await expectLog(worker, 'pre\n');
  await on(worker, 'systemctl kill --kill-who=main --signal=KILL wherry-kubelet; touch $V/go');
  await ended;
  await expectLog(worker, 'pre\nready\npost\n');
});

test('the example of the manual saves PostgreSQL under writes, with all rows that were acknowledged before', async () => {
  for (const name of ['db', 'new-db']) await on(plane, 'kubectl create -f -', postgresManifest(name, worker.name));
  for (const name of ['db', 'new-db']) await eventually(() => sql(name, 'create role postgres superuser login;'));
  const patch = blockWith(manual, 'pg_dump');
  await on(plane, 'cat > $F/hooks.yaml; kubectl patch statefulset db --patch-file=$F/hooks.yaml', patch);
  await on(plane, 'kubectl rollout status statefulset db');
  await eventually(() => sql('db', 'create table rows as select generate_series(1, 50000) id; create table stop ();'));
  const writer = sql(
    'db',
    `do $$ begin while not exists (select from stop) loop
       insert into rows select max(id) + 1 from rows; commit; perform pg_sleep(0.02);
     end loop; end $$;`,
  );
  const count = async (name: string) => Number(await sql(name, 'select max(id) from rows having max(id) = count(*);'));
  await eventually(async () => expect(await count('db')).toBeGreaterThan(50_000));
  const acknowledged = await count('db');
  expect(await on(worker, 'wherry backup --claim=default/data-db-0 $F/db.backup 2>&1')).not.toMatch(/warn/i);
  await sql('db', 'insert into stop default values;');
  await writer;
  expect(await on(worker, 'find /var/lib/wherry/local-path -name dump.sql')).toBe('');
  await on(plane, /^tar .*psql.*/m.exec(blockWith(manual, 'psql'))![0].replace('~', '$F'));
  expect(await count('new-db')).toBeGreaterThanOrEqual(acknowledged);
});

test('a failed hook keeps only its own volume out of a scheduled backup', async () => {
  await setHooks(worker, 'echo no password; exit 3');
  const before = await lastBackup(worker);
  await on(worker, 'wherry settings set backup.directory=/var/lib/saved backup.volumes=true');
  await worker.maintainOften();
  await eventually(() => expect(on(worker, 'wherry status')).rejects.toThrow('exited with 3: no password'));
  await expectLog(worker, 'pre\npost\n');
  expect(await on(worker, "tar -xOf /var/lib/saved/* volumes | tar -ti | grep -E '/(log|dump.sql)$'")).toBe(
    './pg/dump.sql\n',
  );
  await eventually(() => on(plane, 'kubectl get pv -o yaml | grep /var/lib/saved/'));
  expect(await lastBackup(worker)).toEqual(before);
  await eventually(() => on(plane, 'kubectl get events | grep FailedBackupHook'));
});

test('hooks run while the apiserver is stopped, and the backup is reported later', async () => {
  await setHooks(worker, 'true');
  await on(plane, 'wherry stop apiserver');
  expect(await backUp(worker, '$F/offline')).toContain('not yet reported');
  await expectLog(worker, 'pre\npost\n');
  await on(plane, 'wherry restart apiserver');
  await eventually(async () => expect((await lastBackup(worker))?.file).toBe(`${hosts.folder}/offline`));
});

test('the post hook runs before its pod is stopped, and the volume is left out', async () => {
  await setHooks(plane, 'true');
  // This tar reads the volume when the test creates the file `go`.
  const tar = `#!/bin/sh\necho reading >> $V/log; until test -e $V/go; do sleep 0.1; done; exec /usr/bin/tar "$@"`;
  await on(plane, 'mkdir $F/bin; sed "s|\\$V|$V|g" > $F/bin/tar; chmod +x $F/bin/tar', tar);
  const backup = on(plane, `PATH=$F/bin:$PATH wherry backup --claim=default/${plane.name} $F/stopped 2>&1`);
  const ended = expect(backup).rejects.toThrow('started or ended during the backup');
  await expectLog(plane, 'pre\nreading\n');
  await on(plane, `kubectl delete pod ${plane.name} --grace-period=600 --wait=false`);
  await expectLog(plane, 'pre\nreading\npost\n');
  await on(plane, 'touch $V/go');
  await ended;
  expect(await on(plane, 'grep -c post $V/log')).toBe('1\n');
});

test('without the kubelet, volumes with hooks are saved only with --skip-hooks', async () => {
  await on(worker, 'wherry stop kubelet');
  await expect(on(worker, 'wherry backup --volumes $F/most')).rejects.toThrow('the kubelet is not available');
  const manifest = JSON.parse(await on(worker, 'tar -xOf $F/most wherry-backup.json'));
  expect(manifest.volumes).toMatchObject([{ claim: 'default/data-new-db-0' }]);
  expect(await on(worker, 'wherry backup --volumes --skip-hooks $F/all')).toContain('default/data-db-0');
});
