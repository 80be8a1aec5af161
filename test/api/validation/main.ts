/** Sends generated requests to upstream's apiserver and to Wherry's, and reports where their answers differ. */
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { RestClient } from '@wherry/client';
import { addClosedGaps } from '../../../apps/apiserver/src/testing/comparison/closed-gaps.ts';
import { intendedDifferenceOf, intendedDifferences } from '../../../apps/apiserver/src/testing/comparison/intended.ts';
import { Recorder } from '../../../apps/apiserver/src/testing/comparison/record.ts';
import { formatDifference, replay, type Difference } from '../../../apps/apiserver/src/testing/comparison/replay.ts';
import { scenarios } from '../../../apps/apiserver/src/testing/comparison/scenarios.ts';
import { Random } from '../../../apps/apiserver/src/testing/random.ts';
import { ApiserverProcess, type Identity } from '../../harness/control-plane/apiserver-process.ts';
import { UpstreamProcess } from '../../harness/control-plane/upstream-process.ts';
import { condaProgram } from '../../harness/programs.ts';
import { compareIpFamilies, serviceRanges } from './ip-families.ts';

/** Features that 1.34 has and leaves off, and that Wherry has like 1.36. */
const featureGates = [
  'ClearingNominatedNodeNameAfterBinding',
  'ContainerRestartRules',
  'DeploymentReplicaSetTerminatingReplicas',
  'DRAConsumableCapacity',
  'DRADeviceBindingConditions',
  'DRADeviceTaints',
  'DRAExtendedResource',
  'DRAPartitionableDevices',
  'EnvFiles',
  'HostnameOverride',
  'HPAConfigurableTolerance',
  'HPAScaleToZero',
  'ImageVolume',
  'MaxUnavailableStatefulSet',
  'MutableCSINodeAllocatableCount',
  'MutatingAdmissionPolicy',
  'NominatedNodeNameForExpectation',
  'RelaxedServiceNameValidation',
  'ResourceHealthStatus',
  'StrictIPCIDRValidation',
];
/** These plugins need controllers. */
const sharedFlags = ['--disable-admission-plugins=ServiceAccount,TaintNodesByCondition'];
const upstreamFlags = [
  ...sharedFlags,
  `--feature-gates=${featureGates.map((name) => `${name}=true`).join(',')}`,
  '--runtime-config=admissionregistration.k8s.io/v1beta1=true',
];

const { values: options } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    share: { type: 'string', default: '1' },
    types: { type: 'string', default: '' },
    details: { type: 'boolean', default: false },
    'ip-families': { type: 'boolean', default: false },
    record: { type: 'boolean', default: false },
  },
});
const seed = Number(options.seed);
const share = Number(options.share);
if (!Number.isInteger(seed) || !(share > 0 && share <= 1))
  throw new Error('--seed must be an integer, and --share a number above 0 and up to 1');

const clientFor = ({ port, ...keys }: Identity) => new RestClient({ servers: [`https://127.0.0.1:${port}`], ...keys });

async function compare(upstream: RestClient, wherry: RestClient): Promise<Difference[]> {
  const recorder = new Recorder(upstream, new Random(seed), share);
  const gaps: Difference[] = [];
  const intended: string[] = [];
  let requests = 0;
  for (const scenario of scenarios()) {
    if (!new RegExp(options.types).test(scenario.type)) continue;
    const recording = await recorder.record(scenario);
    requests += recording.cases.length;
    for await (const difference of replay(wherry, recording)) {
      const why = intendedDifferenceOf(difference)?.why;
      const isGap = difference.aspect === 'code' && why === undefined;
      if (isGap) gaps.push(difference);
      else if (difference.aspect === 'code') intended.push(why!);
      if (isGap || options.details) console.log(formatDifference(difference));
    }
  }
  if (requests === 0) throw new Error(`no type matches ${options.types}`);
  console.log(`\nSeed ${seed}: ${requests} requests, ${gaps.length} gaps. Intended differences:`);
  for (const { why } of intendedDifferences)
    console.log(`${String(intended.filter((one) => one === why).length).padStart(6)}  ${why}`);
  return gaps;
}

async function withBoth<T>(flags: string[], use: (upstream: RestClient, wherry: RestClient) => Promise<T>): Promise<T> {
  await using wherry = await ApiserverProcess.prepare();
  await wherry.start({}, [...sharedFlags, ...flags]);
  await using upstream = (await UpstreamProcess.startIfNamed(wherry, [...upstreamFlags, ...flags]))!;
  await using upstreamClient = clientFor(upstream.identity);
  await using wherryClient = clientFor(wherry.identity);
  return await use(upstreamClient, wherryClient);
}

process.env['WHERRY_UPSTREAM'] ??= dirname(condaProgram('kube-apiserver'));
if (options['ip-families']) {
  for (const ranges of serviceRanges) {
    const address = ranges.startsWith('fd') ? '2001:db8::1' : '192.0.2.1';
    const flags = [`--service-cluster-ip-range=${ranges}`, `--advertise-address=${address}`];
    const { requests, differences } = await withBoth(flags, (...clients) => compareIpFamilies(ranges, clients));
    console.log([...differences, `${ranges}: ${requests} requests, ${differences.length} differences`].join('\n'));
    if (differences.length > 0) process.exitCode = 1;
  }
} else {
  const gaps = await withBoth([], compare);
  if (options.record) addClosedGaps(gaps);
  if (gaps.length > 0) process.exitCode = 1;
}
