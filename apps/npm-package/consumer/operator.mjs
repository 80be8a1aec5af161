// Adds a label to each Deployment.
import { deployments } from 'wherry/api';
import { loadKubeconfig, RestClient } from 'wherry/client';

const client = new RestClient(loadKubeconfig().config).resource(deployments);
for await (const { object } of client.watch({})) {
  const { name, namespace } = object.metadata;
  await client.patch(name, { metadata: { labels: { seen: 'true' } } }, { type: 'merge', namespace });
}
