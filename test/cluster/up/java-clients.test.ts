import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type ClientConfig, loadKubeconfig, RestClient } from '@wherry/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { get } from '../../harness/hosts/one-host.ts';
import type { Pod } from '../../harness/hosts/scene.ts';
import { wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';

/** Tests the behaviour that fabric8 and the official Java client rely on, and kubectl does not. */
const kubeconfigs = { up: '/etc/wherry/admin.kubeconfig', 'user add': '/tmp/java-clients.kubeconfig' };
const podsPath = '/api/v1/namespaces/default/pods';
const v4 = 'v4.channel.k8s.io';
const v5 = 'v5.channel.k8s.io';

let pod: string;

beforeAll(async () => {
  const { items } = await get<{ items: Pod[] }>('pods', '-l', 'app=demo');
  pod = items[0]!.metadata.name;
  const kubeconfig = await ok(wherry, ['user', 'add', 'java', '--role=edit', '--namespaces=default']);
  writeFileSync(kubeconfigs['user add'], kubeconfig);
});
afterAll(() => ok(wherry, ['user', 'remove', 'java']));

describe.each(Object.entries(kubeconfigs))('with the kubeconfig of %s', (_, path) => {
  const config = (): ClientConfig => loadKubeconfig({ path }).config;

  /** Sends the input on channel 0, and returns all messages until the server closes the WebSocket. */
  async function exchange(
    subresource: string,
    query: Record<string, string | string[]>,
    protocols: string[],
    input: string,
  ): Promise<Buffer[]> {
    await using client = new RestClient(config());
    const socket = await client.webSocket(`${podsPath}/${pod}/${subresource}`, query, protocols);
    const messages: Buffer[] = [];
    socket.on('message', (data: Buffer) => messages.push(data));
    socket.send(Buffer.from(`\0${input}`));
    await once(socket, 'close');
    return messages;
  }

  test('the PEM label of the key names its algorithm, because fabric8 otherwise assumes RSA', () => {
    expect(config().key?.split('\n')[0]).toBe('-----BEGIN EC PRIVATE KEY-----');
  });

  describe.each([
    { client: 'fabric8', protocols: [v4] },
    { client: 'the official client', protocols: [v5, v4] },
  ])('and the protocols of $client', ({ protocols }) => {
    test('exec reports the output and the exit code although its input stays open', async () => {
      const command = ['sh', '-c', 'read line; echo $line; echo failed >&2; exit 3'];
      const query = { command, stdin: 'true', stdout: 'true', stderr: 'true' };
      const messages = await exchange('exec', query, protocols, 'hello\n');
      expect(textOfChannel(messages, 1)).toBe('hello\n');
      expect(textOfChannel(messages, 2)).toBe('failed\n');
      expect(JSON.parse(textOfChannel(messages, 3)).details.causes).toEqual([{ reason: 'ExitCode', message: '3' }]);
    });

    test('port forwarding begins with two messages that contain only the port', async () => {
      const messages = await exchange('portforward', { ports: '8080' }, protocols, 'GET /healthz HTTP/1.0\r\n\r\n');
      const littleEndianPort = [0x90, 0x1f];
      expect(messages.slice(0, 2)).toEqual([Buffer.of(0, ...littleEndianPort), Buffer.of(1, ...littleEndianPort)]);
      const response = messages.slice(2);
      expect(textOfChannel(response, 0)).toMatch(/^HTTP\/1.1 200 /);
      // fabric8 takes even an empty message on channel 1 for an error.
      expect(response.filter((message) => message[0] !== 0)).toEqual([]);
    });
  });
});

function textOfChannel(messages: Buffer[], channel: number): string {
  const parts = messages.filter((message) => message[0] === channel).map((message) => message.subarray(1));
  return Buffer.concat(parts).toString();
}
