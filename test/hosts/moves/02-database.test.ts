import { expect, test } from 'vitest';
import { Database } from '../../harness/hosts/postgres-under-writes.ts';
import { isSoak } from '../../harness/soak.ts';
import { sharedCluster } from './shared-cluster.ts';

const sizeGiB = isSoak ? 1 : 0.1;

test(`PostgreSQL with ${sizeGiB} GiB leaves a drained node under constant writes, with each acknowledged row`, async () => {
  await using cluster = await sharedCluster();
  const database = await Database.start(cluster, sizeGiB);
  expect(Number(await database.sql("select pg_table_size('words')"))).toBeGreaterThan(sizeGiB * 2 ** 30);
  const digest = () => database.sql('select count(*), sum(hashtext(word)) from words');
  const before = { node: await database.node(), digest: await digest() };

  const { output } = await database.drainUnderWrites();
  expect(output).toMatch(/data-db-0 moved to host\d\nnode\/host\d drained\n$/);
  expect(await database.node()).not.toBe(before.node);
  const rows = (await database.sql('select id from orders')).split('\n');
  expect(rows).toEqual(expect.arrayContaining(database.acknowledged));
  expect(await digest()).toBe(before.digest);

  await cluster.first.kubectl(['delete', 'statefulset/db', 'pvc/data-db-0']);
  await cluster.first.kubectl(['uncordon', cluster.first.name]);
});
