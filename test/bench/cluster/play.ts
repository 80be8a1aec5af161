import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { deployments } from '@wherry/api';
import { runProgram } from '@wherry/basics';
import { startCluster } from '@wherry/standalone';
import { count, mebibytes, median, medianAndRange, ratio, type Table } from '../report.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { deployment } from './standalone.ts';

type Sample = Record<'readyMs' | 'podsMs' | 'bytes', number>;

const rounds = 5;
const playPods = 1_000;
const podCount = 5_000;
const timeoutMs = 600_000;
const command = `${checkoutRoot}dist/bin/wherry.cjs`;

/** Measures `wherry play` and `wherry why` of the npm package, each beside the command that does the least of its sort. */
export async function playAndWhy(): Promise<Table> {
  await runProgram(`${checkoutRoot}scripts/npm-package`, [], { timeoutMs });
  const plays = [];
  for (let i = 0; i < rounds; i++)
    plays.push({ ...(await play('--programs')), plain: await play(), versionMs: await time(['version', '--client']) });
  await using cluster = await startCluster({ nodes: 50 });
  await cluster.client.resource(deployments).create(deployment('web', podCount));
  await cluster.waitFor(
    deployments,
    { name: 'web', namespace: 'default', timeoutMs },
    (found) => found?.status?.readyReplicas === podCount,
  );
  const everything = ['-A', `--kubeconfig=${await cluster.writeKubeconfig()}`];
  const whys = [];
  for (let i = 0; i < rounds; i++)
    whys.push({ whyMs: await time(['why', ...everything]), getMs: await time(['get', 'pods', ...everything]) });
  const cells = (ownMs: number[], otherMs: number[]): string[] => [
    medianAndRange('ms', ownMs),
    medianAndRange('ms', otherMs),
    ratio(median(ownMs) / median(otherMs)),
  ];
  return {
    header: ['Commands of the npm package', 'time', 'other command', 'times as long', 'memory (PSS)'],
    rows: [
      [
        '`play` until it is ready, beside `version --client`',
        ...cells(
          plays.map((one) => one.readyMs),
          plays.map((one) => one.versionMs),
        ),
        mebibytes(median(plays.map((one) => one.bytes))),
      ],
      [
        '`play` until it is ready, beside `play --programs=false`',
        ...cells(
          plays.map((one) => one.readyMs),
          plays.map((one) => one.plain.readyMs),
        ),
        '',
      ],
      ...(await podRows(cells)),
      [
        `\`why -A\` with ${count(podCount)} pods, beside \`get pods -A\``,
        ...cells(
          whys.map((one) => one.whyMs),
          whys.map((one) => one.getMs),
        ),
        '',
      ],
    ],
  };
}

/** Measures pods that run no script: those of a simulated image, and those of an unknown one. */
async function podRows(cells: (ownMs: number[], otherMs: number[]) => string[]): Promise<string[][]> {
  const rows = [];
  for (const image of ['nginx', 'unknown']) {
    const own: Sample[] = [];
    const other: Sample[] = [];
    for (let i = 0; i < rounds; i++) {
      own.push(await play('--programs', image));
      other.push(await play(undefined, image));
    }
    rows.push([
      `${count(playPods)} pods of the image \`${image}\`, beside \`play --programs=false\``,
      ...cells(
        own.map((one) => one.podsMs),
        other.map((one) => one.podsMs),
      ),
      [own, other].map((samples) => mebibytes(median(samples.map((one) => one.bytes)))).join(' beside '),
    ]);
  }
  return rows;
}

async function time(args: readonly string[]): Promise<number> {
  const started = performance.now();
  await runProgram(process.execPath, [command, ...args]);
  return performance.now() - started;
}

async function play(flag = '--programs=false', image?: string): Promise<Sample> {
  const started = performance.now();
  const child = spawn(process.execPath, [command, 'play', '--json', flag, `--nodes=${image ? 10 : 3}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [line] = await once(createInterface({ input: child.stdout }), 'line', {
    signal: AbortSignal.timeout(timeoutMs),
  });
  const readyMs = performance.now() - started;
  const kubeconfig = `--kubeconfig=${(JSON.parse(line as string) as { kubeconfig: string }).kubeconfig}`;
  if (image !== undefined) {
    await time(['create', 'deployment', 'web', `--image=${image}`, `--replicas=${playPods}`, kubeconfig]);
    await time(['rollout', 'status', 'deployment/web', kubeconfig]);
  }
  const podsMs = performance.now() - started - readyMs;
  const children = await runProgram('pgrep', ['-P', String(child.pid)]);
  let bytes = 0;
  for (const pid of [child.pid, ...children.trim().split('\n')])
    bytes += Number(/^Pss: +(\d+)/m.exec(await readFile(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1]) * 1024;
  child.kill();
  await once(child, 'close');
  return { readyMs, podsMs, bytes };
}
