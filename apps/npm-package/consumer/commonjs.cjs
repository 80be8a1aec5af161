// A CommonJS program uses all three modules.
const assert = require('node:assert/strict');
const { startCluster } = require('wherry');
const { isNotFound, pods } = require('wherry/api');
const { RestClient } = require('wherry/client');

async function main() {
  await using cluster = await startCluster();
  await using client = new RestClient(cluster.config);
  await assert.rejects(client.resource(pods).get('absent', { namespace: 'default' }), isNotFound);
}

void main();
