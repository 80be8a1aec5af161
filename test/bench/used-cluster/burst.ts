import { configMaps, customResourceDefinitions, namespaces } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { each } from '../../harness/control-plane/bench-client.ts';
import { eventually } from '../../harness/wait.ts';
import { podSpec } from '../large-cluster/workloads.ts';
import { benchDefinition, benchWidget, widgetsOf } from '../load/bench-definition.ts';
import { apply, createNamespace, installDefinitions, installRelease, timeoutMs } from './objects.ts';
import { definitions } from './usual-load.ts';

const rounds = 10;
const objectsOfRound = 200;
const releasesOfRound = 4;
const clients = 8;

/**
 * Creates and deletes ten namespaces and definitions, as a test suite does. Together they have 400 Secrets of Helm, and
 * 2,000 each of pods, ConfigMaps and custom resources.
 */
export async function runBurst(client: RestClient): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    const namespace = `burst-${round}`;
    const definition = benchDefinition(definitions.length + round);
    const widgets = widgetsOf(definition);
    await createNamespace(client, namespace);
    await installDefinitions(client, [definition]);
    await each(objectsOfRound, clients, async (n) => {
      const name = `object-${n}`;
      await client.resource(configMaps).create({ metadata: { name, namespace }, data: { key: 'v'.repeat(4_000) } });
      await apply(client, widgets, benchWidget(widgets, namespace, name));
    });
    const replicas = objectsOfRound / releasesOfRound;
    await each(releasesOfRound, clients, (n) =>
      installRelease(client, { namespace, name: `job-${n}`, replicas, podSpec }),
    );
    await deleteNamespace(client, namespace);
    await client.resource(customResourceDefinitions).delete(definition.metadata.name);
  }
}

async function deleteNamespace(client: RestClient, name: string): Promise<void> {
  await client.resource(namespaces).delete(name);
  const isGone = async (): Promise<boolean> => {
    const { items } = await client.resource(namespaces).list({ fieldSelector: `metadata.name=${name}` });
    return items.length === 0;
  };
  await eventually(`${name} is gone`, isGone, timeoutMs);
}
