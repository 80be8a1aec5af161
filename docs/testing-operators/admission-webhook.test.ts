import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { createCa, issue, startCluster, type Cluster } from 'wherry';
import { configMaps, validatingWebhookConfigurations, type ConfigMap } from 'wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';

interface Review {
  apiVersion: string;
  kind: string;
  request: { uid: string; object: ConfigMap };
}

const namespace = 'default';
const ca = await createCa('webhook-ca');
const pair = await issue(ca, { commonName: 'webhook', ipAddresses: ['127.0.0.1'], usages: ['server'] });
const webhook = createServer(pair, (request, response) => {
  json(request).then(
    (review) => response.end(JSON.stringify(decide(review as Review))),
    (error: Error) => response.destroy(error),
  );
});

function decide({ apiVersion, kind, request: { uid, object } }: Review) {
  const allowed = object.data?.['colour'] !== 'beige';
  return { apiVersion, kind, response: { uid, allowed, status: { message: 'not beige' } } };
}

let cluster: Cluster;

beforeAll(async () => {
  webhook.listen(0, '127.0.0.1');
  await once(webhook, 'listening');
  cluster = await startCluster();
  const { port } = webhook.address() as AddressInfo;
  await cluster.client.resource(validatingWebhookConfigurations).create({
    metadata: { name: 'colours' },
    webhooks: [
      {
        name: 'colours.example.com',
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        clientConfig: { url: `https://127.0.0.1:${port}/`, caBundle: Buffer.from(ca.cert).toString('base64') },
        rules: [{ operations: ['CREATE', 'UPDATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }],
      },
    ],
  });
}, 30_000);
afterAll(async () => {
  await cluster.stop();
  webhook.close();
});

test('an update that the webhook rejects is not stored', async () => {
  const client = cluster.client.resource(configMaps);
  await client.create({ metadata: { name: 'door', namespace }, data: { colour: 'red' } });
  await expect(client.patch('door', { data: { colour: 'beige' } }, { type: 'merge', namespace })).rejects.toThrow(
    'admission webhook "colours.example.com" denied the request: not beige',
  );
  expect((await client.get('door', { namespace })).data).toEqual({ colour: 'red' });
});
