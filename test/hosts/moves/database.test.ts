import { realpathSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { makeCluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { programPath } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { loadPostgresImage, postgresManifest } from '../backups/postgres.ts';

const start = `test -d $PGDATA || { initdb --no-sync --data-checksums; echo 'host all all all trust' >> $PGDATA/pg_hba.conf; }
exec postgres -k '' -h '*' -c max_wal_size=128MB -c autovacuum=off`;
const fill = `create table orders (id int primary key);
create table words as select id, repeat(md5(id::text), 60) word from generate_series(1, 525000) id`;

test('PostgreSQL with 1 GiB leaves a drained node under constant writes, with each acknowledged row', async () => {
  await using hosts = await startHosts(3);
  await using cluster = await makeCluster(hosts, 1);
  const [plane] = hosts.all as [Host];
  await Promise.all(cluster.workers.map(loadPostgresImage));
  await plane.kubectl(['cordon', 'host1']);
  const database = JSON.parse(postgresManifest('db', ''));
  Object.assign(database.spec.template.spec, { nodeSelector: {}, tolerations: [] });
  database.spec.template.spec.containers[0].command = ['sh', '-ec', start];
  await plane.kubectl(['create', '-f', '-'], { input: JSON.stringify(database) });
  const address = await plane.kubectl(
    'create service clusterip db --tcp=5432 -o jsonpath={.spec.clusterIP}'.split(' '),
  );
  const psql = [
    `${realpathSync(programPath('postgres'))}/bin/psql`,
    `postgres://nobody@${address}/postgres?connect_timeout=2`,
  ];
  const sql = (text: string) => plane.ok([...psql, '-qAtc', text], { timeoutMs: 600_000 });
  await eventually(() => sql('select 1'));
  await sql(fill);
  expect(Number(await sql("select pg_table_size('words')"))).toBeGreaterThan(2 ** 30);
  const digest = () => sql('select count(*), sum(hashtext(word)) from words');
  const before = await digest();
  await sql('checkpoint');

  const acknowledged: string[] = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const writing = (async () => {
    for (let id = 0; !stop.signal.aborted; id++) {
      const { code } = await plane.run([...psql, '-c', `insert into orders values (${id})`]);
      if (code === 0) acknowledged.push(String(id));
      await sleep(50);
    }
  })();
  await eventually(() => acknowledged.length > 10);
  const from = (await cluster.readyPod('default', 'db-0')).spec.nodeName!;
  const drained = await plane.wherryOk([
    'drain',
    from,
    '--move-volumes',
    '--ignore-daemonsets',
    '--delete-emptydir-data',
  ]);
  expect(drained).toMatch(/data-db-0 moved to [^]* drained\n$/);
  expect(drained).not.toContain('pod/db-0 evicted');
  const count = acknowledged.length;
  await eventually(() => acknowledged.length > count + 10);
  stop.abort();
  await writing;

  expect((await cluster.readyPod('default', 'db-0')).spec.nodeName).not.toBe(from);
  expect((await sql('select id from orders')).split('\n')).toEqual(expect.arrayContaining(acknowledged));
  expect(await digest()).toBe(before);
});
