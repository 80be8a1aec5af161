// This file is only compiled.
import { checkOperator, startCluster, type Cluster } from 'wherry';
import { deployments, namespaces, pods, type Deployment } from 'wherry/api';

await using cluster: Cluster = await startCluster({ nodes: 3 });
const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
const metadata = { name: 'web', namespace: 'default' };
const deployment: Deployment = { metadata, spec: { selector: { matchLabels: labels }, template } };
await cluster.client.resource(deployments).create(deployment);
await cluster.client.resource(pods).create({ metadata: { generateName: 'a-' }, spec: template.spec });
await cluster.client.resource(namespaces).create({ metadata: { generateName: 'test-' } });
// @ts-expect-error An object needs a name or generateName.
await cluster.client.resource(pods).create({ metadata: {}, spec: template.spec });
// @ts-expect-error A pod needs a spec.
await cluster.client.resource(pods).create({ metadata });

const web = await cluster.waitFor(deployments, metadata, (found) => found?.status?.readyReplicas === 3);
web.metadata.name satisfies string;
const deleted = await cluster.waitFor(deployments, metadata, (found) => !found);
// @ts-expect-error The Deployment does not exist.
deleted satisfies Deployment;

const report = await checkOperator({ scenario: 'scenario', command: ['bin/manager'], budget: '5m' });
report.outcome satisfies 'passed' | 'finding' | 'undecided';
// @ts-expect-error A command is an array.
await checkOperator({ scenario: 'scenario', command: 'bin/manager' });
