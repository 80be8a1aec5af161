import { hash } from 'node:crypto';
import { Readable } from 'node:stream';
import {
  configMaps,
  secrets,
  serviceAccounts,
  withoutUnusedVolumes,
  type ConfigMap,
  type Pod,
  type PodToPrepare,
  type Secret,
} from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import type { RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { allContainers, sourcesOf } from '@wherry/diagnosis';
import type { Progress } from '../../host/progress.ts';
import { ignoreNotFound, usersOf, type ClusterObjects } from './cluster-objects.ts';
import { runKubeletTask } from './kubelet-task.ts';
import { arePodsDown, skipAdvice, type MovePlan } from './move-checks.ts';
import type { MoveRecord } from './move-record.ts';

/** The place at which a pod names a ConfigMap or a Secret. */
interface Reference {
  readonly name?: string;
  readonly secretName?: string;
  readonly optional?: boolean;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[];
}

type PreparationOptions = MovePlan & { readonly client: RestClient; readonly progress: Pick<Progress, 'warn'> };

/** Makes sure that the pods of some volumes can start on the target, while they still run on the source. */
export class PodPreparation {
  readonly #options: PreparationOptions;
  readonly #warnings = new Set<string>();

  constructor(options: PreparationOptions) {
    this.#options = options;
  }

  /** @param record a move in the step `copying`, which allows the task on the target */
  async run(cluster: ClusterObjects, record: Pick<MoveRecord, 'name' | 'secret'>, signal: AbortSignal): Promise<void> {
    const { client, volumes, to, skipPodChecks } = this.#options;
    if (skipPodChecks || arePodsDown(cluster, this.#options)) return;
    const pods = usersOf([...cluster.pods, ...cluster.laterPods], volumes);
    for (const pod of pods.filter((one) => controllerOf(one) !== undefined)) {
      const isRunning = pod.status?.phase === 'Running';
      try {
        if (isRunning) await checkConfiguration(client, pod);
        await this.#prepareOnTarget({ pod, pullSecrets: await readPullSecrets(client, pod) }, record, signal);
      } catch (error) {
        signal.throwIfAborted();
        throw new CliError(`cannot prepare the pod ${pod.metadata.name}: ${(error as Error).message}\n${skipAdvice}`);
      }
      const pulled = allContainers(pod.spec).find(({ imagePullPolicy }) => imagePullPolicy === 'Always');
      if (isRunning && pulled !== undefined)
        this.#warnOnce(
          `${pulled.image} has the pull policy Always, so ${to} needs its registry again while the pod is stopped`,
        );
    }
  }

  async #prepareOnTarget(
    input: PodToPrepare,
    { name, secret }: Pick<MoveRecord, 'name' | 'secret'>,
    signal: AbortSignal,
  ): Promise<void> {
    const { client, to } = this.#options;
    const body = Buffer.from(JSON.stringify(input));
    const archive = { size: body.length, sha256: hash('sha256', body), read: () => Readable.from([body]) };
    try {
      await runKubeletTask(client, { node: to, folder: name, task: 'prepare-pod', secret, archive, signal });
    } catch (error) {
      // This is the answer of a kubelet of version 0.4.0.
      if (!(error as Error).message.includes('has no such task for this node')) throw error;
      this.#warnOnce(`the kubelet of ${to} is older, and pulls the images only after the pods have stopped`);
    }
  }

  #warnOnce(message: string): void {
    if (!this.#warnings.has(message)) this.#options.progress.warn(message);
    this.#warnings.add(message);
  }
}

/** A pod keeps running after its ConfigMap or Secret is deleted, but its successor cannot start. */
async function checkConfiguration(client: RestClient, pod: Pod): Promise<void> {
  const { namespace } = pod.metadata;
  const apis = { ConfigMap: client.resource(configMaps), Secret: client.resource(secrets) };
  for (const [kind, api] of Object.entries(apis)) {
    const references: Reference[] = sourcesOf(withoutUnusedVolumes(pod).spec, kind);
    for (const { secretName = '', name = secretName, optional, key, items = [] } of references) {
      if (optional) continue;
      const found: Pick<ConfigMap, 'data' | 'binaryData'> | undefined = await api
        .get(name, { namespace })
        .catch(ignoreNotFound);
      if (found === undefined) throw new Error(`its ${kind} ${name} no longer exists`);
      const keys = key === undefined ? items.map((item) => item.key) : [key];
      const missing = keys.find((one) => !Object.hasOwn({ ...found.data, ...found.binaryData }, one));
      if (missing !== undefined) throw new Error(`its ${kind} ${name} no longer has the key ${missing}`);
    }
  }
}

/** A new pod without pull secrets gets those of its service account. As for a kubelet, missing ones are no error. */
async function readPullSecrets(client: RestClient, { metadata: { namespace }, spec }: Pod): Promise<Secret[]> {
  const holder = spec.imagePullSecrets?.length
    ? spec
    : await client
        .resource(serviceAccounts)
        .get(spec.serviceAccountName || 'default', { namespace })
        .catch(ignoreNotFound);
  const found: Secret[] = [];
  for (const name of holder?.imagePullSecrets?.flatMap((one) => one.name || []) ?? []) {
    const secret = await client.resource(secrets).get(name, { namespace }).catch(ignoreNotFound);
    if (secret !== undefined) found.push(secret);
  }
  return found;
}
