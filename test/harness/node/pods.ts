import { once } from 'node:events';
import { type Container, events, type Pod, pods, type PodSpec } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { eventually } from '../wait.ts';
import { testImage } from './test-images.ts';

const namespace = 'default';

/** Returns a pod with one container, `app`, that sleeps and stops at once. */
export function podSpec(spec: Partial<PodSpec> = {}, container: Partial<Container> = {}): PodSpec {
  const command = ['sh', '-c', 'trap exit TERM; sleep infinity & wait'];
  return {
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'app', image: testImage, command, ...container }],
    ...spec,
  };
}

/** The pods of the namespace `default`. */
export class Pods {
  readonly #client: RestClient;

  constructor(client: RestClient) {
    this.#client = client;
  }

  create(name: string, spec: Partial<PodSpec> = {}, container: Partial<Container> = {}): Promise<Pod> {
    return this.#client.resource(pods).create({ metadata: { name, namespace }, spec: podSpec(spec, container) });
  }

  get(name: string): Promise<Pod> {
    return this.#client.resource(pods).get(name, { namespace });
  }

  /** Resolves with the pod when `isWanted` returns true for it. Rejects with its last status and its events. */
  until(name: string, isWanted: (pod: Pod) => boolean): Promise<Pod> {
    return eventually(`the pod ${name} is as expected`, async () => {
      const pod = await this.get(name);
      if (!isWanted(pod)) throw new Error(JSON.stringify(pod.status));
      return pod;
    }).catch(async (error: unknown) => {
      throw new Error(`the events of ${name}:\n${(await this.events(name)).join('\n')}`, { cause: error });
    });
  }

  running(name: string): Promise<Pod> {
    return this.until(name, ({ metadata, status }) => status?.phase === 'Running' && !metadata.deletionTimestamp);
  }

  /** Deletes a pod, and waits until it is gone. */
  async delete(name: string): Promise<void> {
    await this.#client.resource(pods).delete(name, { namespace });
    await this.gone(name);
  }

  gone(name: string): Promise<void> {
    return eventually(`the pod ${name} is gone`, async () => {
      const { items } = await this.#client.resource(pods).list({ namespace, fieldSelector: `metadata.name=${name}` });
      if (items.length > 0) throw new Error(JSON.stringify(items[0]?.status));
    });
  }

  /** Returns the events of an object of any kind, as `reason: message`. */
  async events(name: string): Promise<string[]> {
    const fieldSelector = `involvedObject.name=${name}`;
    const { items } = await this.#client.resource(events).list({ namespace, fieldSelector });
    return items.map(({ reason, message }) => `${reason}: ${message}`);
  }

  /** Waits for an event whose message contains a text, and returns the message. */
  event(name: string, reason: string, text = ''): Promise<string> {
    return eventually(`${name} has the event ${reason} ${text}`, async () => {
      const all = await this.events(name);
      const found = all.find((event) => event.startsWith(`${reason}: `) && event.includes(text));
      if (found === undefined) throw new Error(all.join('\n'));
      return found.slice(reason.length + 2);
    });
  }

  /** Runs a script of the shell in a container, and returns its output. Rejects unless the exit code is 0. */
  async exec(name: string, script: string, container = 'app'): Promise<string> {
    const query = { command: ['sh', '-c', script], stdout: 'true', stderr: 'true', container };
    const path = `/api/v1/namespaces/${namespace}/pods/${name}/exec`;
    const socket = await this.#client.webSocket(path, query, ['v5.channel.k8s.io']);
    let output = '';
    let status = '';
    socket.on('message', (data: Buffer) => {
      if (data[0] === 3) status += data.subarray(1).toString();
      else output += data.subarray(1).toString();
    });
    await once(socket, 'close');
    if (!status.includes('"Success"')) throw new Error(`${script} in ${name}: ${output}${status}`);
    return output.trim();
  }
}
