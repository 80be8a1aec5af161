import { clusterRoleBindings, clusterRoles, pods, serviceAccounts, type Pod, type PolicyRule } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { startTestApiserver, type TestApiserver } from '../../harness/control-plane/cluster-fixture.ts';
import { compareCost, count, median, type Table } from '../report.ts';

const roles = 200;
const rulesPerRole = 10;
const rounds = 15;
const requests = 200;
const atOnce = 8;
const benchUser = 'bench';
const namespace = 'default';

/** All authorizers and plugins that are enabled by default, with upstream's names. */
const plugins = [
  'NamespaceLifecycle',
  'LimitRanger',
  'ServiceAccount',
  'NodeRestriction',
  'TaintNodesByCondition',
  'PodSecurity',
  'Priority',
  'DefaultTolerationSeconds',
  'DefaultStorageClass',
  'StorageObjectInUseProtection',
  'PersistentVolumeClaimResize',
  'RuntimeClass',
  'DefaultIngressClass',
  'ResourceQuota',
];

/**
 * Measures the CPU time that authorization and admission add to a request, by comparison with a server without them.
 * Client and server run in this process, so the difference contains only what the servers do not have in common.
 */
export async function accessControl(): Promise<Table> {
  const open = await startTestApiserver({ authorizationMode: ['AlwaysAllow'], disableAdmissionPlugins: plugins });
  const guarded = await startTestApiserver({ disableAdmissionPlugins: [] });
  const servers = [open, guarded];
  for (const server of servers) {
    await server.client.resource(serviceAccounts).create({ metadata: { name: 'default', namespace } });
    await manyRules(server);
  }
  const clients = await Promise.all(servers.map(async (server) => new RestClient(await server.configFor(benchUser))));
  const created = await compare(clients, (client, n) => client.resource(pods).create(pod(n)));
  const read = await compare(clients, (client, n) => client.resource(pods).get(`p-${n}`, { namespace }));
  for (const client of clients) client.close();
  for (const server of servers) await server.close();
  const cells = ([without, withAll]: number[]) => compareCost(withAll!, without, (ms) => `${ms.toFixed(2)} ms`);
  return {
    header: [
      'CPU time of a request',
      `with admission and ${count(roles * rulesPerRole)} RBAC rules`,
      'without',
      'ratio',
    ],
    rows: [
      ['Create a pod', ...cells(created)],
      ['Get a pod', ...cells(read)],
    ],
  };
}

async function manyRules({ client }: TestApiserver): Promise<void> {
  for (let role = 0; role < roles; role++) {
    const rules = Array.from({ length: rulesPerRole }, (_, index): PolicyRule => {
      const last = role === roles - 1 && index === rulesPerRole - 1;
      if (last) return { verbs: ['get', 'create'], apiGroups: [''], resources: ['pods'] };
      return { verbs: ['get', 'list'], apiGroups: [''], resources: ['pods'], resourceNames: [`n-${role}-${index}`] };
    });
    const name = `bench-${role}`;
    await client.resource(clusterRoles).create({ metadata: { name }, rules });
    await client.resource(clusterRoleBindings).create({
      metadata: { name },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
      subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: benchUser }],
    });
  }
}

/**
 * Returns the median of all rounds for each client, in milliseconds. The clients take turns, so that other load on the
 * machine affects both.
 */
async function compare(
  clients: readonly RestClient[],
  request: (client: RestClient, n: number) => Promise<unknown>,
): Promise<number[]> {
  const samples = clients.map((): number[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [index, client] of clients.entries()) {
      const before = process.cpuUsage();
      let next = 0;
      const worker = async (): Promise<void> => {
        while (next < requests) await request(client, round * requests + next++);
      };
      await Promise.all(Array.from({ length: atOnce }, worker));
      const { user, system } = process.cpuUsage(before);
      samples[index]!.push((user + system) / 1_000 / requests);
    }
  }
  return samples.map(median);
}

function pod(n: number): Pod {
  return {
    metadata: { name: `p-${n}`, namespace, labels: { app: 'bench' } },
    spec: { containers: [{ name: 'c', image: 'web', resources: { requests: { cpu: '100m', memory: '64Mi' } } }] },
  };
}
