import type { KubeObject } from '@wherry/apimachinery';
import { readSource } from '@wherry/rehearsal/read-source';
import type { Forecast } from '@wherry/rehearsal/report';
import type { Change } from '@wherry/rehearsal/request';
import { startCluster } from '@wherry/standalone';
import { expect, onTestFinished } from 'vitest';
import { rehearse } from '../../../apps/standalone/src/rehearse/rehearse.ts';
import { kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';

export interface SetUp {
  /** These objects are created while node-0 is the only node. */
  readonly objects: readonly KubeObject[];
  /** Commands that run after node-1 has joined. */
  readonly commands?: string;
}

const namespace = 'default';
const capacity = { cpu: '4', memory: '8Gi', pods: '110' };

/** Starts a cluster with two nodes for the current test. */
export async function prepare({ objects, commands }: SetUp) {
  const cluster = await startCluster({ realistic: true, nodes: { capacity } });
  onTestFinished(() => cluster.stop());
  const env = { KUBECONFIG: await cluster.writeKubeconfig(), STOCK: kubectl };
  const paste = async (lines: string): Promise<string> => {
    const output = await ok('bash', ['-ec', `kubectl() { "$STOCK" "$@"; }\n${lines}`], { env });
    await cluster.clock.advance('30s');
    return output;
  };
  const get = (path: string, accept?: string) => cluster.client.request({ method: 'GET', path, accept });
  /** Returns the forecast for the workload web, or for its Service. */
  const forecast = async (change: Change, of: 'workload' | 'Service' = 'workload'): Promise<Forecast> => {
    const manifest = change.action === 'apply' ? change.objects : [];
    const source = await readSource(get, { namespace, nowMs: cluster.clock.now().getTime(), manifest });
    const { report } = await rehearse({ source, change, timeoutMs: 120_000 }, {});
    const found = report.scenarios[0]!.forecasts.filter(
      ({ object: { kind, name } }) => name === 'web' && (kind === 'Service') === (of === 'Service'),
    );
    expect(found, JSON.stringify(report)).toHaveLength(1);
    return found[0]!;
  };
  await cluster.apply(objects);
  await cluster.clock.advance('10s');
  await cluster.nodes.add(['node-1'], { capacity });
  await cluster.clock.advance('10s');
  if (commands) await paste(commands);
  return { paste, forecast };
}

export function object(apiVersion: string, kind: string, fields: object, name = 'web'): KubeObject {
  return { apiVersion, kind, metadata: { name }, ...fields };
}

export interface Parts {
  readonly name?: string;
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
}

export function workload(kind: string, { name = 'web', spec, pod, container }: Parts = {}): KubeObject {
  const labels = { app: name };
  const containers = [{ name: 'app', image: 'app:1', ...container }];
  const restartPolicy = kind.endsWith('Job') ? 'Never' : 'Always';
  const template = {
    metadata: { labels },
    spec: { containers, restartPolicy, terminationGracePeriodSeconds: 1, ...pod },
  };
  const create = (apiVersion: string, fields: object) =>
    object(apiVersion, kind, { spec: { ...fields, ...spec } }, name);
  if (kind === 'Pod') return create('v1', template.spec);
  if (kind === 'Job') return create('batch/v1', { template });
  if (kind === 'CronJob') return create('batch/v1', { schedule: '@yearly', jobTemplate: { spec: { template } } });
  if (kind === 'ReplicationController') return create('v1', { template });
  return create('apps/v1', { selector: { matchLabels: labels }, template });
}
