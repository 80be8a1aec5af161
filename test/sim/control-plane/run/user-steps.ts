import { setTimeout as sleep } from 'node:timers/promises';
import { configMaps, namespaces, nodes, type Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Random } from '../../world/random.ts';
import { nodeNames, nodeShape } from './cluster.ts';
import { names, type Kind } from './kinds.ts';
import type { Step } from './step.ts';

const policies = ['Background', 'Background', 'Foreground', 'Orphan'] as const;

/** Changes, deletes or replaces an object. If it does not exist, the step creates it instead. */
export function objectStep(random: Random, kind: Kind): Step {
  const { resource } = kind;
  const name = random.pick([names[0]!, ...names]);
  let namespace: string | undefined;
  if (resource.namespaced) namespace = random.chance(0.95) ? 'a' : 'default';
  const what = `${resource.kind} ${namespace ? `${namespace}/` : ''}${name}`;
  const fields = kind.create(random, name) as Partial<KubeObject>;
  const object = { ...fields, metadata: { ...fields.metadata, name, namespace } };
  const propagationPolicy = random.pick(policies);
  const patch = random.pick(kind.changes(random));
  const create: Step['run'] = ({ user }) => user.resource(resource).create(object, { fieldValidation: 'Strict' });
  const remove: Step['run'] = ({ user }) => user.resource(resource).delete(name, { namespace, propagationPolicy });
  const steps = {
    delete: { text: `delete ${what} (${propagationPolicy})`, run: remove },
    replace: {
      text: `replace ${what} (${propagationPolicy})`,
      async run(cluster, history) {
        await remove(cluster, history);
        await waitUntil(() => history.get(resource, name, namespace) === undefined);
        await create(cluster, history);
      },
    },
    patch: {
      text: `patch ${what} ${brief(patch)}`,
      run: ({ user }) => user.resource(resource).patch(name, patch, { type: 'merge', namespace }),
    },
    attach: {
      text: `attach a dependent ConfigMap to ${what}`,
      async run({ user }) {
        const { apiVersion = '', metadata } = await user.resource(resource).get(name, { namespace });
        const ownerReferences = [
          { apiVersion, kind: resource.kind, name, uid: metadata.uid!, blockOwnerDeletion: true },
        ];
        await user
          .resource(configMaps)
          .create({ metadata: { generateName: 'of-', namespace: namespace ?? 'a', ownerReferences } });
      },
    },
  } satisfies Record<string, Step>;
  const step = steps[random.weighted({ patch: 12, delete: 2, replace: 4, attach: 1 })];
  return {
    text: `${step.text}, or create ${brief(fields)}`,
    run(cluster, history) {
      const exists = history.get(resource, name, namespace) !== undefined;
      return exists ? step.run(cluster, history) : create(cluster, history);
    },
  };
}

/** Deletes, evicts or relabels one of the objects that a controller has created. */
export function dependentStep(random: Random, resource: Resource): Step {
  const position = random.pick([0, random.below(12)]);
  const action = resource.kind === 'Pod' ? random.pick(['delete', 'force-delete', 'evict', 'unlabel']) : 'delete';
  return {
    text: `${action} ${resource.kind} number ${position} from the newest`,
    async run({ user }, history) {
      const all = history.list(resource).filter(({ metadata }) => metadata.namespace === 'a');
      const chosen = all.toReversed()[position % all.length];
      if (chosen === undefined) return undefined;
      const { name, namespace } = chosen.metadata;
      const client = user.resource(resource);
      if (action === 'unlabel')
        return client.patch(name, { metadata: { labels: { app: null } } }, { type: 'merge', namespace });
      if (action !== 'evict')
        return client.delete(name, {
          namespace,
          propagationPolicy: 'Background',
          gracePeriodSeconds: action === 'delete' ? undefined : 0,
        });
      const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } };
      return user.request({ method: 'POST', path: client.path(namespace, name, 'eviction'), body });
    },
  };
}

/** Deletes the namespace of most objects, and creates it again when it is gone. */
export function namespaceStep(): Step {
  return {
    text: 'replace Namespace a',
    async run({ user }, history) {
      await user.resource(namespaces).delete('a');
      await waitUntil(() => history.get(namespaces, 'a') === undefined);
      await user.resource(namespaces).create({ metadata: { name: 'a' } });
    },
  };
}

/** Takes a node out of service for a time. `busy` has the nodes that another step has stopped or removed. */
export function nodeStep(random: Random, busy: Set<string>): Step {
  const name = random.pick(nodeNames);
  const seconds = random.pick([1, 20, 70, 90]);
  const action = random.pick(['stop', 'stop', 'remove', 'cordon', 'taint', 'relabel'] as const);
  const patches = (isOut: boolean) => ({
    cordon: { spec: { unschedulable: isOut } },
    taint: { spec: { taints: isOut ? [{ key: 'repair', effect: 'NoExecute' }] : null } },
    relabel: { metadata: { labels: { pool: isOut ? 'other' : 'main' } } },
  });
  return {
    text: `${action} Node ${name} for ${seconds} s`,
    async run(cluster) {
      if (busy.has(name)) return;
      const set = async (isOut: boolean): Promise<unknown> => {
        if (action === 'stop') return isOut ? cluster.nodes.stop(name) : cluster.nodes.start(name);
        if (action === 'remove') return isOut ? cluster.nodes.remove(name) : cluster.nodes.add([name], nodeShape);
        return cluster.user.resource(nodes).patch(name, patches(isOut)[action], { type: 'merge' });
      };
      busy.add(name);
      await set(true);
      await sleep(seconds * 1_000);
      await set(false);
      busy.delete(name);
    },
  };
}

/** Gives up after a minute. The apiserver then refuses the next request of the step. */
async function waitUntil(condition: () => boolean): Promise<void> {
  for (let waitedMs = 0; waitedMs < 60_000 && !condition(); waitedMs += 200) await sleep(200);
}

function brief(value: unknown): string {
  return JSON.stringify(value).replaceAll(/["\\]/g, '');
}
