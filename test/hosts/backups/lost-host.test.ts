// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { blockWith, readPage } from '../../harness/pages/markdown.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { kubectl, wherry } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { loadPostgresImage, postgresManifest } from '../../harness/hosts/postgres.ts';

let hosts: Hosts;
let plane: Host;
let worker: Host;
const rows: Record<string, string> = {};

/** Runs commands as an owner types them. Wherry has its default folders, which are on the disk of each host. */
function on(host: Host, script: string, input = ''): Promise<string> {
  const env = {
    KUBECONFIG: '/etc/wherry/admin.kubeconfig',
    W: wherry,
    K: kubectl,
    RESTIC_REPOSITORY: `${hosts.folder}/elsewhere`,
    RESTIC_PASSWORD: 'secret',
  };
  return host.ok(['sh', '-ec', `wherry() { "$W" "$@"; }; kubectl() { "$K" "$@"; }; ${script}`], {
    env,
    input,
    timeoutMs: 400_000,
  });
}
const sql = (name: string, text: string) =>
  on(plane, `kubectl exec -i ${name}-0 -- psql -qAt -v ON_ERROR_STOP=1`, text);
const readRows = (name: string) =>
  eventually(() => sql(name, "select count(*), md5(string_agg(word, '' order by id)) from words;"), 300_000);
const metrics = ({ name }: Host) =>
  on(plane, `kubectl get --raw /api/v1/nodes/${name}/proxy/metrics | grep ^wherry_backup`);

beforeAll(async () => {
  hosts = await startHosts(4);
  [plane, worker] = hosts.all as [Host, Host];
  await Promise.all(hosts.all.map(loadPostgresImage));
  await on(plane, `wherry init ${plane.flags.join(' ')}`);
  await on(worker, `${(await on(plane, 'wherry token create --print-join-command')).trim()} ${worker.flags.join(' ')}`);
  for (const [name, host] of Object.entries({ shop: plane, blog: worker })) {
    await on(plane, 'kubectl create -f -', postgresManifest(name, host.name));
    await eventually(() => sql(name, 'select 1;')).catch(async (cause: unknown) => {
      throw new Error(await on(plane, `kubectl describe pod ${name}-0; kubectl logs ${name}-0`), { cause });
    });
    // The files of an idle database do not change after a checkpoint, so they can be copied while it runs.
    await sql(name, 'create table words as select id, md5(random()::text) word from generate_series(1, 50000) id;');
    rows[name] = await readRows(name);
    await sql(name, 'checkpoint;');
  }
});
afterAll(() => hosts?.[Symbol.asyncDispose]());

test('the command must be a program that only root can change', async () => {
  const script = blockWith(readPage('docs/backup-and-restore.md'), '#!/bin/sh');
  writeFileSync(
    plane.virtual.pathOf('/etc/wherry/copy-backup'),
    script.replace(/sftp:\S+/, `${hosts.folder}/elsewhere`),
  );
  await on(plane, 'echo secret > /etc/wherry/restic-password; chmod 777 /etc/wherry/copy-backup');
  await expect(on(plane, 'wherry settings set "backup.command=/bin/cp -r"')).rejects.toThrow('without arguments');
  await expect(on(plane, 'wherry settings set backup.command=/etc/wherry/copy-backup')).rejects.toThrow('chmod go-w');
  await on(plane, 'chmod go-w /etc/wherry/copy-backup');
  await on(plane, 'wherry settings set backup.volumes=true backup.command=/etc/wherry/copy-backup');
  expect(await on(plane, 'kubectl -n kube-system get configmap wherry-config -o yaml')).not.toMatch(/volumes|command/);
});

test('status and a metric report a failed copy until it succeeds', async () => {
  await expect(on(plane, 'wherry backup --scheduled')).rejects.toThrow('the file is saved, but');
  await expect(on(plane, 'wherry status')).rejects.toThrow(/copy-backup failed: .*repository/);
  expect(await metrics(plane)).toContain('wherry_backup_failed 1');
  await on(plane, 'restic init; wherry backup --scheduled');
  await eventually(() => on(plane, 'wherry status'));
  expect(await metrics(plane)).toMatch(/failed 0\n.*seconds [1-9]/);
});

test('a worker backs up its volumes by itself, and deletes its old backups', async () => {
  await on(plane, 'wherry settings set backup.retention=1');
  await on(worker, 'wherry settings set backup.directory=/var/lib/saved backup.volumes=true');
  await worker.maintainOften();
  await eventually(async () => expect(await metrics(worker)).toMatch(/seconds [1-9]/));
  const first = await on(worker, 'ls /var/lib/saved');
  await eventually(async () =>
    expect(await on(worker, 'wherry backup --scheduled >&2; ls /var/lib/saved')).not.toContain(first),
  );
  expect(await on(worker, 'tar -tf /var/lib/saved/*')).toMatch(/^wherry-backup.json\n(volumes\/.*\n)+SHA256SUMS\n$/);
});

test('a claim is restored only when its pod has stopped, and the owner asks for it', async () => {
  const restore = 'wherry restore --volumes --claim=default/data-blog-0 /var/lib/saved/*';
  await sql('blog', 'drop table words;');
  await expect(on(worker, `${restore} --overwrite`)).rejects.toThrow('is in use; stop its pods first');
  await on(plane, 'kubectl scale statefulset blog --replicas=0; kubectl wait --for=delete pod/blog-0 --timeout=2m');
  await expect(on(worker, restore)).rejects.toThrow('has data; use --overwrite');
  await on(worker, `${restore} --overwrite`);
  await on(plane, 'kubectl scale statefulset blog --replicas=1');
  expect(await readRows('blog')).toBe(rows['blog']);
});

test('a new host serves the rows of a destroyed one, from the copy that restic has made', async () => {
  await plane.powerOff();
  rmSync(plane.folder, { recursive: true });
  plane = hosts.all[2]!;
  await on(plane, 'restic dump --host=host1 latest wherry.backup > /var/lib/wherry.backup');
  await on(plane, `wherry restore /var/lib/wherry.backup --container-runtime=${plane.runtimeEndpoint}`);
  expect(rows['shop']).toMatch(/^50000\|/);
  expect(await readRows('shop')).toBe(rows['shop']);
  await plane.maintainOften();
  await eventually('the new host makes copies too', () => on(plane, 'restic ls --host=host3 latest | grep backup'));
});

test('a new worker takes the name and the volumes of a destroyed one', async () => {
  const copy = `${hosts.folder}/worker.backup`;
  await on(worker, `cp /var/lib/saved/* ${copy}`);
  await worker.powerOff();
  rmSync(worker.folder, { recursive: true });
  worker = hosts.all[3]!;
  await expect(on(worker, `wherry restore ${copy}`)).rejects.toThrow('only volumes, so use --volumes');
  await on(worker, `wherry restore --volumes ${copy}`);
  await eventually(() => on(plane, 'kubectl get node host2 | grep NotReady'));
  const join = (await on(plane, 'wherry token create --print-join-command')).trim();
  await on(worker, `${join} --node-name=host2 --container-runtime=${worker.runtimeEndpoint}`);
  expect(await readRows('blog')).toBe(rows['blog']);
});

test('no error keeps repeating in the journals', () => expectQuietJournals([plane, worker]));
