import { realpathSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from './cluster.ts';
import { programPath } from '../programs.ts';
import { eventually } from '../wait.ts';
import { loadPostgresImage, postgresManifest } from './postgres.ts';

const start = `test -d $PGDATA || { initdb --no-sync --data-checksums; echo 'host all all all trust' >> $PGDATA/pg_hba.conf; }
exec postgres -k '' -h '*' -c max_wal_size=128MB -c autovacuum=off`;
const rowsPerGiB = 525_000;
const fill = (rows: number) => `create table orders (id int primary key);
create table words as select id, repeat(md5(id::text), 60) word from generate_series(1, ${rows}) id`;

/** A StatefulSet with PostgreSQL on a worker. Its client is on the control plane. */
export class Database {
  /** The rows of the table `orders` whose insertion has succeeded. */
  readonly acknowledged: string[] = [];
  readonly #cluster: Cluster;
  readonly #psql: string[];
  #nextId = 0;

  private constructor(cluster: Cluster, address: string) {
    this.#cluster = cluster;
    this.#psql = [
      `${realpathSync(programPath('postgres'))}/bin/psql`,
      `postgres://nobody@${address}/postgres?connect_timeout=2`,
    ];
  }

  /** Starts the server, and fills the table `words` to this size. */
  static async start(cluster: Cluster, sizeGiB = 1): Promise<Database> {
    const plane = cluster.first;
    await Promise.all(cluster.workers.map(loadPostgresImage));
    await plane.kubectl(['cordon', plane.name]);
    const manifest = JSON.parse(postgresManifest('db', ''));
    Object.assign(manifest.spec.template.spec, { nodeSelector: {}, tolerations: [] });
    manifest.spec.template.spec.containers[0].command = ['sh', '-ec', start];
    await plane.kubectl(['create', '-f', '-'], { input: JSON.stringify(manifest) });
    const service = 'create service clusterip db --tcp=5432 -o jsonpath={.spec.clusterIP}';
    const database = new Database(cluster, await plane.kubectl(service.split(' ')));
    await eventually(() => database.sql('select 1'));
    await database.sql(fill(Math.ceil(sizeGiB * rowsPerGiB)));
    return database;
  }

  sql(text: string): Promise<string> {
    return this.#cluster.first.ok([...this.#psql, '-qAtc', text], { timeoutMs: 600_000 });
  }

  async node(): Promise<string> {
    return (await this.#cluster.readyPod('default', 'db-0')).spec.nodeName!;
  }

  /** Drains the node of the pod while a client inserts rows, and uncordons it afterwards. */
  async drainUnderWrites(): Promise<{ output: string; drainMs: number; awayMs: number }> {
    const plane = this.#cluster.first;
    const node = await this.node();
    await this.sql('checkpoint');
    const stop = new AbortController();
    const writing = this.#write(stop.signal);
    try {
      await this.#waitForWrites();
      const beganMs = performance.now();
      const output = await plane.wherryOk(['drain', node, '--move-volumes']);
      const drainMs = performance.now() - beganMs;
      await this.#waitForWrites();
      await plane.kubectl(['uncordon', node]);
      stop.abort();
      return { output, drainMs, awayMs: await writing };
    } finally {
      stop.abort();
    }
  }

  /** Returns the longest time between two acknowledged rows. */
  async #write(signal: AbortSignal): Promise<number> {
    let lastMs = performance.now();
    let longestMs = 0;
    while (!signal.aborted) {
      await sleep(50);
      const id = String(this.#nextId++);
      const { code } = await this.#cluster.first.run([...this.#psql, '-c', `insert into orders values (${id})`]);
      if (code !== 0) continue;
      this.acknowledged.push(id);
      longestMs = Math.max(longestMs, performance.now() - lastMs);
      lastMs = performance.now();
    }
    return longestMs;
  }

  async #waitForWrites(): Promise<void> {
    const count = this.acknowledged.length;
    await eventually(() => this.acknowledged.length > count + 10);
  }
}
