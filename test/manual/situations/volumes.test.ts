// The blocks that need volumes, on the cluster of `wherry up`. The tests share one cluster.
import { manifestObjects } from '../../harness/node/csi-driver.ts';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import { loadPostgresImage, postgresManifest } from '../../harness/hosts/postgres.ts';
import { blockWith, readPage } from '../../harness/pages/markdown.ts';
import { PageShell } from '../../harness/pages/shell.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { Story } from './story.ts';
import { allowSudo, newFolder, newReader, type } from './typing.ts';
import { deploymentWithClaim } from './workloads.ts';

const image = 'wherry/demo:1';
const story = new Story('volumes');
const here = newReader();
const elsewhere = { ...here, cwd: newFolder() };
const sh = (commands: string, input?: string): Promise<string> => type(elsewhere, commands, input);
const expectOutput = (commands: string, text: string): Promise<void> =>
  eventually(async () => expect(await sh(commands)).toContain(text));

beforeAll(async () => {
  await allowSudo(here);
  await type(here, 'scripts/up');
  // The sandbox shares /mnt with the machine.
  await sh('mount -t tmpfs tmpfs /mnt; mkdir /mnt/usb /mnt/data; mount -t tmpfs tmpfs /mnt/usb');
});

test('docs/volume-usage.md shows a volume that has outgrown its request', async () => {
  await sh('kubectl create namespace photos; kubectl -n photos apply -f -', deploymentWithClaim('data', image));
  await sh('kubectl -n photos rollout status deployment data');
  await sh(
    `kubectl -n photos exec deployment/data -- node -e 'fs.writeFileSync("/data/photo", Buffer.alloc(3 << 20))'`,
  );
  await story.follow('docs/volume-usage.md', here, { block: 'photos' });
});

test('docs/volume-usage.md creates a class with limits, and asks for more space', async () => {
  const page = 'docs/volume-usage.md';
  await story.follow(page, here, { block: 'kind: StorageClass' });
  // The pod waits, because this disk has no quotas. test/install/vm has one that enforces the limit.
  await sh('kubectl apply -f -', deploymentWithClaim('data', image, { storageClassName: 'limited' }));
  await expectOutput('kubectl get pvc data', 'Bound');
  await story.follow(page, here, { block: 'kubectl patch' });
  await sh('kubectl delete deployment/data pvc/data');
});

test('docs/importing-volumes.md imports a volume of Docker, and cancels that', async () => {
  await sh('docker volume create db; head -c 20M /dev/urandom > /var/lib/docker/volumes/db/_data/table');
  await story.follow('docs/importing-volumes.md', here);
});

test('docs/operations.md gives an old folder to a claim', async () => {
  await sh(`mkdir ${/\/var\/lib\/\S+/.exec(blockWith(readPage('docs/operations.md'), 'kind: PersistentVolume'))![0]}`);
  await story.follow('docs/operations.md', here, { values: { HOST: 'sandbox' } });
  await expectOutput('kubectl get pvc db', 'Bound');
  await sh('kubectl delete pvc/db pv/db');
});

test('docs/backup-and-restore.md saves and restores a database', async () => {
  const page = 'docs/backup-and-restore.md';
  // The function needs only these two members of a host.
  const sandbox = { folder: newFolder(), ok: ([program = '', ...args]: readonly string[]) => ok(program, args) };
  await loadPostgresImage(sandbox as Host);
  // The page's commands name the user of the official image.
  for (const name of ['db', 'new-db']) {
    await sh('kubectl apply -f -', postgresManifest(name, 'sandbox').replace('initdb', 'initdb -U postgres'));
    await eventually(() => sh(`kubectl exec ${name}-0 -- psql -U postgres -c 'select 1'`));
  }
  await sh(`kubectl exec db-0 -- psql -U postgres -c "create table words as select 'kept' word"`);
  await sh('cat > hooks.yaml', blockWith(readPage(page), 'pg_dumpall'));
  await story.follow(page, elsewhere, { block: 'host.backup' });
  await sh('rm ~/db.backup');
  await story.follow(page, elsewhere, { block: 'hooks.yaml' });
  await story.follow(page, elsewhere, { block: 'new-db-0' });
  await story.follow(page, elsewhere, { block: '--overwrite' });
  for (const pod of ['new-db-0', 'db-0'])
    await expectOutput(`kubectl exec ${pod} -- psql -U postgres -c 'table words'`, 'kept');
});

test('docs/backup-and-restore.md chooses a disk', async () => {
  await sh('wherry settings set backup.interval=12h');
  await story.follow('docs/backup-and-restore.md', here, { block: '/mnt/usb' });
  await expectOutput('wherry backup --scheduled', '/mnt/usb/wherry');
});

test('docs/storage.md changes the type of volumes, and finds the example driver', async () => {
  const shell = new PageShell(newFolder(), here);
  onTestFinished(() => shell.end());
  // The image of the driver needs a registry, so its program runs on the host.
  const items = [...manifestObjects('CSIDriver'), ...manifestObjects('StorageClass')];
  await sh('kubectl apply -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  shell.start(`. scripts/node-path; node examples/csi-loop/main.ts --node-id=sandbox --pool-dir=${newFolder()}`);
  await story.follow('docs/storage.md', here);
});

test('docs/shared-volumes.md changes the class of the add-on, and claims a volume', async () => {
  // No pod mounts the volume, so the address needs no server.
  await sh('wherry addon enable shared --nfs-server=198.19.254.2 --path=/cluster');
  await story.follow('docs/shared-volumes.md', here);
});

test('no block was left out', () => expect(story.leftOut()).toEqual([]));
