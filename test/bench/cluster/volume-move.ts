import { deployments, persistentVolumeClaims, persistentVolumes } from '@wherry/api';
import type { Cluster } from '../../harness/hosts/cluster.ts';
import { makeClusterWithOwnDisks } from '../../harness/hosts/own-disks.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { peerImage } from '../../harness/hosts/peers.ts';
import { Owner } from '../../harness/hosts/ssh-hosts.ts';
import { eventually } from '../../harness/wait.ts';
import { Database } from '../../harness/hosts/postgres-under-writes.ts';
import { compareTurns, count, type Table, turns } from '../report.ts';

const sizeMib = Number(process.env['BENCH_MIB'] ?? 1024);
const namespace = 'default';
const timeoutMs = 600_000;
// All test hosts have the same clock.
const logUptime = `trap exit TERM
while :; do read -r seconds _ < /proc/uptime; echo "$seconds" >> "/data/$NODE"; sleep 0.1; done`;

/** Compares `wherry volume move` with rsync over SSH between two workers. It needs `scripts/programs sshd sudo postgres`. */
export async function volumeMove(): Promise<Table> {
  await using hosts = await startHosts(3);
  await using cluster = await makeClusterWithOwnDisks(hosts);
  const owner = new Owner(hosts);
  await owner.setUp();
  const [source, target] = cluster.workers as [Host, Host];
  const rsync = ['rsync', '-aHAX', `--rsh=ssh -F ${owner.file('ssh_config')}`, '--rsync-path=sudo rsync'];
  const reference = `${target.folder}/reference`;
  const moveMs: number[] = [];
  const rsyncMs: number[] = [];
  const awayMs: number[] = [];

  for (let turn = 0; turn < turns; turn++) {
    const name = `data-${turn}`;
    const path = await startWorkload(cluster, source, name);
    await source.ok(['sh', '-ec', `head -c ${sizeMib}M /dev/urandom | split -b 16M - ${path}/part`], { timeoutMs });
    rsyncMs.push(await time(target, () => target.ok([...rsync, `${source.name}:${path}/`, reference], { timeoutMs })));
    await target.ok(['rm', '-r', reference]);
    moveMs.push(await time(target, () => cluster.first.wherryOk(['volume', 'move', name, `--to=${target.name}`])));

    const stopped = await target.ok(['tail', '-1', `${path}/${source.name}`]);
    const started = await eventually(() => target.ok(['grep', '-m1', '.', `${path}/${target.name}`]));
    awayMs.push(1000 * (Number(started) - Number(stopped)));
    await cluster.client.resource(deployments).delete(name, { namespace });
    await cluster.client.resource(persistentVolumeClaims).delete(name, { namespace });
    await cluster.first.wherryOk(['volume', 'prune', name, '--force']);
  }

  const database = await Database.start(cluster);
  const drains = [];
  for (let turn = 0; turn < turns; turn++) drains.push(await database.drainUnderWrites());
  return {
    header: [`Moving a volume of ${count(sizeMib)} MiB`, 'Wherry', 'rsync over SSH', 'ratio'],
    rows: [
      ['The whole command', ...compareTurns('ms', [moveMs, rsyncMs])],
      ['Time without a pod', ...compareTurns('ms', [awayMs])],
      [
        'PostgreSQL with 1 GiB under writes: the whole drain',
        ...compareTurns('ms', [drains.map((one) => one.drainMs)]),
      ],
      ['Longest time between two of its writes', ...compareTurns('ms', [drains.map((one) => one.awayMs)])],
    ],
  };
}

/** Starts a Deployment with a claim on a host, and returns the folder of the volume. */
async function startWorkload(cluster: Cluster, host: Host, name: string): Promise<string> {
  const claims = cluster.client.resource(persistentVolumeClaims);
  await claims.create({
    metadata: { name, namespace, annotations: { 'volume.kubernetes.io/selected-node': host.name } },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: `${2 * sizeMib}Mi` } } },
  });
  const container = {
    name,
    image: peerImage,
    command: ['sh', '-c', logUptime],
    env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
    volumeMounts: [{ name, mountPath: '/data' }],
  };
  const labels = { app: name };
  const volumes = [{ name, persistentVolumeClaim: { claimName: name } }];
  const template = { metadata: { labels }, spec: { containers: [container], volumes } };
  await cluster.client
    .resource(deployments)
    .create({ metadata: { name, namespace }, spec: { selector: { matchLabels: labels }, template } });
  await cluster.ready(namespace, `app=${name}`, 1);
  const { volumeName } = (await claims.get(name, { namespace })).spec;
  return (await cluster.client.resource(persistentVolumes).get(volumeName!)).spec.hostPath!.path;
}

/** Flushes earlier writes first, because the hosts share one disk. */
async function time(host: Host, action: () => Promise<unknown>): Promise<number> {
  await host.ok(['sync', '--file-system', host.folder], { timeoutMs });
  const started = performance.now();
  await action();
  return performance.now() - started;
}
