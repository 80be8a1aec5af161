import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodes, pods } from '@wherry/api';
import { runProgram } from '@wherry/basics';
import { hideKernelParameters, upstreamKubeletSettings } from '../../harness/node/upstream-kubelet.ts';
import { type KubeletNode, netns, startKubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';
import { warmCompileCache } from '../../../apps/wherry/src/daemons/compile-cache.ts';
import { cpuSeconds, residentBytes } from '../../harness/usage.ts';
import { compareCost, mebibytes, median, percent, type Table } from '../report.ts';
import { timePod } from './pod-start.ts';

const sampleCount = 20;
const idlePods = 50;
const settleMs = 30_000;
const idleMs = 60_000;

interface Figures {
  readonly startMs: number;
  readonly kubeletShare: number;
  readonly runtimeShare: number;
  readonly memoryBytes: number;
}

/** Runs Wherry's kubelet and then upstream's, with the same apiserver, containerd 2.1 and CNI plugins. */
export async function criKubelet(): Promise<Table> {
  const folder = process.env['WHERRY_UPSTREAM'];
  await warmCompileCache();
  const node = await startKubeletNode(['--pod-network-backend=cni'], 'containerd-2.1');
  try {
    const ipam = { type: 'host-local', ranges: [[{ subnet: '10.244.9.0/24' }]], dataDir: join(node.rootDir, 'ipam') };
    const network = { cniVersion: '1.0.0', name: 'pods', plugins: [{ type: 'bridge', isDefaultGateway: true, ipam }] };
    writeFileSync(join(node.runtime.cniFolder, '10.conflist'), JSON.stringify(network));
    await node.startKubelet();
    const ours = await measure(node);
    await node.killKubelet();
    await node.client.resource(nodes).delete('node');
    const theirs = folder === undefined ? undefined : await measureUpstream(node, join(folder, 'kubelet'));
    const total = ({ kubeletShare, runtimeShare }: Figures): number => kubeletShare + runtimeShare;
    return {
      header: ['The kubelet on containerd 2.1', 'Wherry', 'upstream 1.34', 'ratio'],
      rows: [
        ['From creating a pod until it runs, median', ...compareCost(ours.startMs, theirs?.startMs)],
        [
          `Share of a core with ${idlePods} idle pods`,
          ...compareCost(ours.kubeletShare, theirs?.kubeletShare, percent),
        ],
        ['The same, with containerd', ...compareCost(total(ours), theirs && total(theirs), percent)],
        [`Memory with ${idlePods} pods`, ...compareCost(ours.memoryBytes, theirs?.memoryBytes, mebibytes)],
      ],
    };
  } finally {
    await node.close();
  }
}

async function measureUpstream(node: KubeletNode, program: string): Promise<Figures> {
  await using _ = startUpstream(node, program);
  await node.readiness('True');
  return await measure(node);
}

async function measure(node: KubeletNode): Promise<Figures> {
  const api = node.client.resource(pods);
  const containers = [{ name: 'app', image: node.image, command: ['sleep', '3600'] }];
  const spec = { nodeName: 'node', automountServiceAccountToken: false, terminationGracePeriodSeconds: 1, containers };
  const noSandboxes = () =>
    eventually('all pods have stopped', async () => {
      if ((await node.runtime.ids()).length > 0) throw new Error('some still run');
    });
  const samples: number[] = [];
  for (let index = 0; index <= sampleCount; index++) {
    samples.push(await timePod(node.client, { metadata: { name: `start-${index}`, namespace: 'default' }, spec }));
    await noSandboxes();
  }
  const names = Array.from({ length: idlePods }, (_, index) => `idle-${index}`);
  await Promise.all(names.map((name) => node.create(name, spec)));
  for (const name of names) await node.pod(name, ({ status }) => status?.phase === 'Running');
  await sleep(settleMs);
  const pidOf = async (pattern: string): Promise<number> =>
    Number(await runProgram('pgrep', ['--newest', '--full', '--', pattern]));
  const pids = [await pidOf('--hostname-override=node'), await pidOf('^containerd --config')];
  const before = await Promise.all(pids.map(cpuSeconds));
  await sleep(idleMs);
  const [kubeletShare = 0, runtimeShare = 0] = (await Promise.all(pids.map(cpuSeconds))).map(
    (seconds, index) => ((seconds - before[index]!) * 1000) / idleMs,
  );
  const memoryBytes = await residentBytes(pids[0]!);
  for (const name of names) await api.delete(name, { namespace: 'default' });
  for (const name of names) await node.gone(name);
  // The first start also unpacks the images.
  return { startMs: median(samples.slice(1)), kubeletShare, runtimeShare, memoryBytes };
}

function startUpstream(node: KubeletNode, program: string): AsyncDisposable {
  const root = join(node.rootDir, 'upstream');
  mkdirSync(root);
  const configuration = { ...upstreamKubeletSettings, containerRuntimeEndpoint: node.runtime.endpoint };
  writeFileSync(join(root, 'config.json'), JSON.stringify(configuration));
  const flags = [
    `--config=${root}/config.json`,
    `--kubeconfig=${node.kubeconfig}`,
    `--root-dir=${root}`,
    `--cert-dir=${root}/pki`,
  ];
  const script = `${hideKernelParameters(root)}\nexec "$@" --hostname-override=node 2> ${root}/log`;
  const command = [
    'nsenter',
    `--net=/run/netns/${netns}`,
    'unshare',
    '--mount',
    'sh',
    '-ec',
    script,
    'sh',
    program,
    ...flags,
  ];
  const child = spawn('setpriv', ['--pdeathsig=KILL', ...command], { stdio: 'inherit' });
  return {
    async [Symbol.asyncDispose]() {
      if (child.kill('SIGKILL')) await once(child, 'exit');
    },
  };
}
