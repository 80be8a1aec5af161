import { expect } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { provision } from './stand-in/install.ts';
import type { Terminal } from './terminal.ts';

/** Everything that a migration must keep. */
export interface Shop {
  rows: string;
  secrets: string;
  values: string;
  firstRevision: string;
}

/** Installs the release, a Secret with an owner, and a token that only this cluster accepts. */
export async function installShop(terminal: Terminal): Promise<void> {
  await terminal.ok('helm install shop ./chart -n shop --create-namespace');
  await provision(terminal, 'shop', 'data-db-0');
  const uid = await terminal.ok('kubectl -n shop get service db -o jsonpath={.metadata.uid}');
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Service', name: 'db', uid }];
  const annotations = { 'kubernetes.io/service-account.name': 'default' };
  for (const fields of [
    { metadata: { name: 'payment-key', ownerReferences }, data: { key: 'AP8KgA==' } },
    { metadata: { name: 'token', annotations }, type: 'kubernetes.io/service-account-token' },
  ])
    await terminal.ok('kubectl -n shop create -f -', JSON.stringify({ apiVersion: 'v1', kind: 'Secret', ...fields }));
  await sql(terminal, 'create table orders (id serial primary key, item text)');
}

/** Adds rows, and upgrades the release, which replaces the pod. */
export async function useShop(terminal: Terminal, edition: string): Promise<void> {
  await sql(terminal, 'insert into orders (item) select md5(random()::text) from generate_series(1, 50000)');
  const { rows, secrets } = await readShop(terminal);
  await terminal.ok(`helm upgrade shop ./chart -n shop --set edition=${edition} --wait`);
  expect(await terminal.ok(`kubectl -n shop get pods -l edition=${edition} -o name`)).toBe('pod/db-0');
  expect(await readShop(terminal)).toMatchObject({ rows, secrets });
}

export async function readShop(terminal: Terminal): Promise<Shop> {
  return {
    rows: await sql(terminal, "select count(*), md5(string_agg(item, '' order by id)) from orders"),
    secrets: await terminal.ok("kubectl -n shop get secrets db payment-key -o jsonpath='{.items[*].data}'"),
    values: await terminal.ok('helm get values shop -n shop'),
    firstRevision: await terminal.ok('helm get manifest shop -n shop --revision 1'),
  };
}

/** Connects through the Service, with the password of the Secret. */
async function sql(terminal: Terminal, statement: string): Promise<string> {
  const psql = `kubectl -n shop exec -i db-0 -- psql 'host=10.43.0.50 connect_timeout=5' -At -v ON_ERROR_STOP=1`;
  await eventually('the database answers', () => terminal.ok(psql, 'select 1'));
  return terminal.ok(psql, statement);
}
