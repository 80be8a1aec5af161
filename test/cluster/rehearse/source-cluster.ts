import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { formatRef } from '@wherry/diagnosis';
import { manifestWithoutValues, readSource } from '@wherry/rehearsal/read-source';
import type { Change, Source } from '@wherry/rehearsal/request';
import { rehearse } from '@wherry/rehearse';
import { startCluster, type ClusterOptions } from '@wherry/standalone';
import { onTestFinished } from 'vitest';
import { runCommand } from '../../../apps/wherry/src/testing/run-command.ts';

export const loss: Change = { action: 'lose', nodes: ['node-0'] };
export const drain: Change = { action: 'drain', nodes: ['node-0'] };

export function applying(...objects: KubeObject[]): Change {
  return { action: 'apply', namespace: 'default', objects: objects.map(manifestWithoutValues) };
}

/** Starts the cluster that the current test rehearses. The pods of the objects run on node-0, and node-1 is empty. */
export async function startSource(objects: readonly KubeObject[], options: ClusterOptions = {}) {
  const capacity = { cpu: '4', memory: '8Gi' };
  const cluster = await startCluster({
    realistic: true,
    ...options,
    nodes: { capacity, ...(options.nodes as object) },
  });
  const folder = mkdtempSync(join(tmpdir(), 'rehearse-'));
  onTestFinished(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true });
  });
  await cluster.apply(objects);
  await cluster.clock.advance('90s');
  await cluster.nodes.add(['node-1'], { capacity });
  await cluster.clock.advance('10s');
  const kubeconfig = await cluster.writeKubeconfig();
  const get = (path: string, accept?: string) => cluster.client.request({ method: 'GET', path, accept });
  const read = (manifest: readonly KubeObject[] = []) =>
    readSource(get, { namespace: 'default', nowMs: cluster.clock.epochMs(), manifest });
  return {
    cluster,
    folder,
    kubeconfig,
    read,
    wherry: (...args: string[]) => runCommand(args, { folder, env: { KUBECONFIG: kubeconfig } }),
    /** Writes a manifest, and returns its path. */
    file(...items: object[]): string {
      writeFileSync(join(folder, 'manifest.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
      return join(folder, 'manifest.json');
    },
    /** @param edit turns the listed objects into those of a cluster that the simulation cannot be */
    async play(change: Change, edit: (source: Source) => Partial<Source> | void = () => undefined) {
      const source = await read(change.action === 'apply' ? change.objects : []);
      const { report } = await rehearse({ source: { ...source, ...edit(source) }, change, timeoutMs: 600_000 });
      const scenario = report.scenarios[0]!;
      const of = Object.fromEntries(scenario.forecasts.map((one) => [formatRef(one.object), one]));
      return { ...report, ...scenario, of };
    },
  };
}

export function listed<T extends KubeObject>({ objects }: Source, { kind }: Resource<T>, namePrefix: string): T {
  return objects.find((one) => one.kind === kind && one.metadata.name.startsWith(namePrefix)) as T;
}
